// @module-tag slow
// JSON for programs only grows: the code keeps to the schema, and the schema has all that releases printed.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { exitCodes, getLegacyErrorCode } from '../../../src/base/errors.ts'
import { isException } from '../exceptions.ts'
import {
  findAnswerFolders,
  type Recorded,
  recordedOf,
  releasedSites,
  releases,
  releasesFolder,
  root,
} from '../releases.ts'
import { missingIn, readSchema, unknownTo } from './schema.ts'
import { schemaOfCode } from './schema-of-code.ts'

const schema = readSchema()

test('every command answers with the fields of the schema', () => {
  const now = schemaOfCode(root)

  expect(missingIn(now, schema), 'Programs read these. Print them beside their new names.').toEqual([])
  expect(missingIn(schema, now), 'These are new. Add them:  npm run json-schema').toEqual([])
})

const schemaPathOf = (release: string) => join(releasesFolder, release, 'schema.yaml')

// This also keeps the fields that no recorded answer has.
test.each(releases.filter(release => existsSync(schemaPathOf(release))))(
  'the schema has all of that of %s',
  release => {
    const gone = missingIn(schema, readSchema(schemaPathOf(release)))

    expect(gone.filter(found => !isException(release, found))).toEqual([])
  },
)

test('another name, type or word is noticed', () => {
  const before = { check: { '.': ['object'], '.well': ['boolean'], '.count': ['number'], '.is': ['"up"'] } }
  const after = { check: { '.': ['object'], '.healthy': ['boolean'], '.count': ['array'], '.is': ['"on"'] } }

  expect(missingIn(after, before)).toEqual(['check .well: boolean', 'check .count: number', 'check .is: "up"'])
  expect(unknownTo(after, 'check', { well: true, count: 1, is: 'up' })).toHaveLength(3)
})

function answerName({ name, words }: Recorded): string {
  if (name.startsWith('error-')) return 'error'
  if (name === 'inspect-zookeeper-log') return 'inspect zookeeper --log'
  return Object.keys(schema).findLast(command => `${words} `.startsWith(`${command} `)) ?? words
}

/** A run that pauses prints `error` beside its result. The schema has that field once, for all commands. */
function unknownInAnswer(name: string, answer: unknown): readonly string[] {
  if (!(answer instanceof Object && 'error' in answer) || schema[name]?.['.error'])
    return unknownTo(schema, name, answer)
  const { error, ...result } = answer
  return [...unknownTo(schema, name, result), ...unknownTo(schema, 'error', { error })]
}

describe.each(releasedSites)('%s, %s', (release, site) => {
  // Znodes are printed as text, for speed. ../released.test.ts asks for them again.
  const recorded = findAnswerFolders(release, site)
    .flatMap(folder => recordedOf(release, folder))
    .filter(({ name }) => name !== 'inspect-zookeeper-path')

  test('the schema has every field and every fixed word that it printed', () => {
    const unknown = recorded.flatMap(each =>
      [each.answer ?? []].flat().flatMap(one => unknownInAnswer(answerName(each), one)),
    )

    expect(recorded.length).toBeGreaterThan(site === 'host' ? 25 : 5)
    expect([...new Set(unknown)].filter(found => !isException(release, found))).toEqual([])
  })
})

test.each([
  [1, 'BUG', 'BUG'],
  [2, 'USAGE', 'USAGE'],
  [3, 'CHECK_FAILED', 'UNWELL'],
  [4, 'FAILED', 'NO_RESULT'],
  [5, 'SKIPPED', 'SKIPPED'],
  [10, 'REFUSED', 'REFUSED'],
  [11, 'LOCKED', 'CLAIMED'],
  [20, 'PAUSED_GATE', 'PAUSED_GATE'],
  [21, 'PAUSED_STEP', 'PAUSED_STEP'],
  [22, 'PAUSED_DOUBT', 'PAUSED_DOUBT'],
  [23, 'PAUSED_BUDGET', 'PAUSED_BUDGET'],
  [24, 'PAUSED_LOCK', 'PAUSED_CLAIM'],
  [130, 'INTERRUPTED', 'INTERRUPTED'],
] as const)('exit %i is %s, and was %s in 0.1.0', (exit, code, was) => {
  expect([exitCodes[code].exit, getLegacyErrorCode(code)]).toEqual([exit, was])
})

test('exit 25 is PAUSED_WINDOW, and has had no other name', () => {
  expect([exitCodes.PAUSED_WINDOW.exit, getLegacyErrorCode('PAUSED_WINDOW')]).toEqual([25, 'PAUSED_WINDOW'])
})
