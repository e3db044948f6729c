// The copy that is put under a whole group: nothing missing, nothing unlearned, and a real LevelDB opens what was written anew.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { expect, test } from 'vitest'
import { parseRegistry } from '../../../../src/clients/mesos/registry.ts'
import { readLevelDb } from '../../../../src/formats/leveldb/directory.ts'
import { buildLevelDbFiles } from '../../../../src/formats/leveldb/write-directory.ts'
import { prepareLogForRestore } from '../../../../src/formats/replicated-log/prepare-for-restore.ts'
import { summarizeRegistryVariable } from '../../../../src/formats/replicated-log/registry.ts'
import fc from '../../../utils/fast-check.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fixture, recordedLog } from './fixtures.ts'
import { filesOf, temporaryFolder } from './folders.ts'
import {
  action,
  append,
  bytes,
  key,
  metadata,
  number,
  openLevel,
  record,
  registry,
  snapshot,
  truncate,
} from './mesos-writer.ts'

const entries = fc.uniqueArray(fc.tuple(fc.stringMatching(/^[0-9]{10}$/), fc.uint8Array({ maxLength: 100_000 })), {
  maxLength: 8,
  selector: ([key]) => key,
})

test('what is written reads back the same, however it falls on blocks', async () => {
  await fc.assert(
    fc.property(entries, pairs => {
      const { values } = readLevelDb(buildLevelDbFiles(new Map(pairs)))

      const read = [...values].map(([key, { value }]) => [key, Buffer.from(value).toString('hex')])
      expect(read).toEqual(pairs.map(([key, value]) => [key, Buffer.from(value).toString('hex')]).toSorted())
    }),
    { numRuns: 60 },
  )
})

test('a real LevelDB opens it and finds every value', async () => {
  const folder = join(scratch(), 'log')
  mkdirSync(folder)
  const values = new Map([0, 1, 2, 3].map(at => [String(at).padStart(10, '0'), Buffer.alloc(at * 20_000 + 1, at)]))
  for (const [name, bytes] of buildLevelDbFiles(values)) writeFileSync(join(folder, name), bytes)
  const db = new ClassicLevel<string, Buffer>(folder, { valueEncoding: 'buffer', createIfMissing: false })
  await db.open()

  const found = new Map(await db.iterator().all())
  await db.close()

  expect(found).toEqual(values)
})

const uuid = Buffer.from('00112233445566778899aabbccddeeff', 'hex')
const store = (agents: number) => append(snapshot('registry', uuid, registry(agents)))

async function copyOf(pairs: Record<string, Uint8Array>) {
  const directory = temporaryFolder()
  const db = await openLevel(directory, { compression: false, writeBufferSize: 4 << 20 })
  await db.batch(Object.entries(pairs).map(([name, value]) => ({ type: 'put', key: name, value })))
  await db.close()
  return filesOf(directory)
}

test('a write that was under way is kept, a mere promise is not, and all else stays as it was', async () => {
  const files = await copyOf({
    '0000000000': metadata(1, 7),
    [key(3)]: action(3, 5, true, ...store(2)),
    [key(4)]: action(4, 5, true, ...truncate(3)),
    [key(5)]: action(5, 5, false, ...store(9)),
    [key(6)]: record(2, bytes(3, number(1, 6), number(2, 6))),
  })

  const { replica, settled } = prepareLogForRestore('replicated_log', files)

  expect(settled).toEqual([5])
  expect(replica).toMatchObject({ status: 'VOTING', begin: 3, end: 5, holes: [], unlearned: [] })
  expect(replica.variables.get('registry')?.position).toBe(5)
})

test('of a copy that a real master made during a write, the registry is the one that Mesos acknowledged', async () => {
  const { replica } = prepareLogForRestore('replicated_log', await recordedLog('replicated_log_unlearned_tail.tar.gz'))
  const held = replica.variables.get('registry')
  if (!held) throw new Error('it holds no registry')

  const json = JSON.parse(fixture('replicated_log_unlearned_tail.registry_just_after.json').toString())
  expect(summarizeRegistryVariable(held)).toEqual(parseRegistry(json))
})

test('the overlay log of a cluster without overlay agents can be put under a group', async () => {
  const files = await recordedLog('overlay_replicated_log_without_value.tar.gz')

  expect(prepareLogForRestore('overlay_replicated_log', files).replica).toMatchObject({ status: 'VOTING', end: 0 })
})

test.each([
  [
    'a replica that does not vote',
    { '0000000000': metadata(2, 7), [key(1)]: action(1, 5, true, ...store(1)) },
    /RECOVERING/,
  ],
  [
    'holes',
    {
      '0000000000': metadata(1, 7),
      [key(1)]: action(1, 5, true, ...store(1)),
      [key(3)]: action(3, 5, true, ...store(1)),
    },
    /it lacks positions 0, 2/,
  ],
  [
    'a doubt before what is known',
    {
      '0000000000': metadata(1, 7),
      [key(0)]: action(0, 5, false, ...store(1)),
      [key(1)]: action(1, 5, true, ...store(1)),
    },
    /does not know what was chosen at position 0/,
  ],
])('a copy with %s is put under nobody', async (_what, pairs, said) => {
  const files = await copyOf(pairs)

  expect(() => prepareLogForRestore('replicated_log', files)).toThrow(said)
})
