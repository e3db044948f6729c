// The shell that settles a swap before a unit starts, from every state in which power may have gone: all of the old data, or all of the new.
// @module-tag slow

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { withVariables } from '../../../../../src/base/shell/script.ts'
import {
  ensureAllOldOrNewDataScript,
  moveDataFoldersScript,
} from '../../../../../src/operations/restore/swap/scripts.ts'
import { scratch } from '../../../../utils/scratch.ts'

interface Swapping {
  readonly root: string
  /** Where the old and the new data lie beside it. */
  readonly beside: string
  /** What root goes by. */
  readonly folder: string
  readonly logRoot: string
}

/** A master on which so many of the four renames of a swap were done: each folder aside, then its new one in place. */
function swapping(renames: number, disks = 1): Swapping {
  const root = scratch()
  const beside = join(root, '.dcosctl-restore-run')
  const folder = scratch()
  const logRoot = disks === 1 ? root : scratch()
  const places = (
    [
      ['snapshot', root],
      ['transactions', logRoot],
    ] as const
  ).map(([name, root]) => ({ name, root, beside: join(root, '.dcosctl-restore-run') }))
  for (const { name, root, beside } of places) {
    mkdirSync(join(beside, 'old'), { recursive: true })
    for (const [at, message] of [
      [join(root, name, 'version-2'), 'old'],
      [join(beside, 'new', name), 'new'],
    ] as const) {
      mkdirSync(at, { recursive: true })
      writeFileSync(join(at, 'says'), message)
    }
  }
  writeFileSync(join(folder, 'laid'), 'image=x epoch=7 bytes=1\n')
  const moves = places.flatMap(({ name, root, beside }) => [
    [join(root, name, 'version-2'), join(beside, 'old', name)],
    [join(beside, 'new', name), join(root, name, 'version-2')],
  ])
  for (const [from = '', to = ''] of moves.slice(0, renames)) renameSync(from, to)
  return { root, beside, folder, logRoot }
}

/** With a systemctl that says that we run the service. */
function settle({ root, beside, folder, logRoot }: Swapping, waits: 'yes' | 'no'): number | null {
  const bin = scratch()
  writeFileSync(join(bin, 'systemctl'), '#!/bin/sh\necho "User=$(id -un)"\n', { mode: 0o755 })
  const env = { PATH: `${bin}:${process.env.PATH}` }
  const places = [
    'snapshot/version-2 snapshot',
    `transactions/version-2 transactions${logRoot === root ? '' : ` ${logRoot}`}`,
  ]
  const target = { root, beside, folder, unit: 'dcos-exhibitor.service', port: 2181, waits, runsAs: '' }
  const variables = { ...target, places: places.join('\n'), moveScript: moveDataFoldersScript }
  return spawnSync('sh', ['-c', withVariables(ensureAllOldOrNewDataScript, variables)], { env }).status
}

const inPlace = ({ root, logRoot }: Swapping): readonly string[] =>
  [join(root, 'snapshot'), join(logRoot, 'transactions')].map(folder =>
    readFileSync(join(folder, 'version-2/says'), 'utf8'),
  )

describe.each([0, 1, 2, 3, 4].flatMap(renames => [1, 2].map(disks => [renames, disks])))(
  'after %i of 4 renames on %i disks',
  (renames, disks) => {
    test.each([1, 2])('with the mark all of the new data is in place, settled %i times', times => {
      const swap = swapping(renames, disks)
      writeFileSync(join(swap.folder, 'mark'), '')

      const ends = Array.from({ length: times }, () => settle(swap, 'yes'))

      expect(ends.every(end => end === 0)).toBe(true)
      expect(inPlace(swap)).toEqual(['new', 'new'])
    })

    test.each([1, 2])('without the mark all of the old data is in place, settled %i times', times => {
      const swap = swapping(renames, disks)

      const ends = Array.from({ length: times }, () => settle(swap, 'yes'))

      expect(ends.every(end => end === 0)).toBe(true)
      expect(inPlace(swap)).toEqual(['old', 'old'])
      expect(existsSync(join(swap.beside, 'new/snapshot/says'))).toBe(true)
    })
  },
)

test('a master that was ready for its mark puts old ZooKeeper data back, and leaves a replicated log to a person', () => {
  const zookeeper = swapping(4)
  const log = swapping(4)
  for (const { folder } of [zookeeper, log]) writeFileSync(join(folder, 'prepared'), '1\n')

  const ends = [settle(zookeeper, 'no'), settle(log, 'yes')]

  expect(ends).toEqual([0, 4])
  expect(inPlace(zookeeper)).toEqual(['old', 'old'])
  expect(inPlace(log)).toEqual(['new', 'new'])
})

test('data that somebody put in place meanwhile is not moved over, nor lost', () => {
  const swap = swapping(1)
  mkdirSync(join(swap.root, 'snapshot/version-2'))
  writeFileSync(join(swap.root, 'snapshot/version-2/says'), 'somebody')

  const end = settle(swap, 'no')

  expect(end).not.toBe(0)
  expect(inPlace({ ...swap }).at(0)).toBe('somebody')
  expect(readFileSync(join(swap.beside, 'old/snapshot/says'), 'utf8')).toBe('old')
})
