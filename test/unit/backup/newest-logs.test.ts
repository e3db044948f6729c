// Which master's replicated logs a backup takes, and what it says of them.
import { readFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { pack } from 'tar-stream'
import { beforeEach, expect, test } from 'vitest'
import { takeBackupHandler } from '../../../src/backup/create/take-backup.ts'
import { describeWhatCannotBeRestored } from '../../../src/backup/read/restorable-text.ts'
import { planRestore } from '../../../src/operations/restore/plan-restore.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { hasObjectKind } from '../../../src/store/manifest.ts'
import { objectAt, parseJson } from '../../lab/services/json.ts'
import { stepContextOf } from '../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'
import { fixture, recordedLog } from '../formats/replicated-log/fixtures.ts'
import { assessed, listBackups } from '../store/list-backups.ts'

const current = 'replicated_log.tar.gz'
const outdated = 'replicated_log_outdated.tar.gz'
const withHoles = 'replicated_log_with_holes.tar.gz'
const json = (name: string) => parseJson(fixture(name).toString())

let fake: FakeContext
beforeEach(() => {
  fake = fakeContext({ store: createDirectoryStore(scratch()) })
  fake.leaders({ mesos: 'm3' })
  fake.registries.push(objectAt({ at: json('replicated_log.registry_at_that_time.json') }, 'at'))
})

async function logOf(master: string, recording: string): Promise<() => number> {
  const archive = pack()
  for (const [name, bytes] of await recordedLog(recording))
    archive.entry({ name: `./replicated_log/${name}` }, Buffer.from(bytes))
  archive.finalize()
  const bytes = await buffer(archive)
  let read = 0
  const next = () => {
    read++
    return Readable.from([bytes])
  }
  fake.node(master).streams.push({ word: '/var/lib/dcos/mesos/master', next })
  return () => read
}

/** Takes the logs of m1, or else of m2 or m3. */
async function taken() {
  const store = await fake.ctx.store()
  const said: string[] = []
  await takeBackupHandler.perform(
    {
      type: 'take-backup',
      method: 'files',
      store: store.where,
      encryption: 'none',
      absent: [],
      objects: [{ name: 'replicated-log/m1.tar', what: 'replicated-logs', from: 'm1', orElse: ['m2', 'm3'] }],
    },
    fake.ctx,
    stepContextOf({
      run: '2026-11-20T020000Z-7f3a',
      part: 'backup/take',
      token: 0,
      log: text => said.push(String(text)),
    }),
  )
  const [manifest] = (await listBackups(store, fake.ctx.file.cluster)).whole
  const object = manifest?.objects.find(each => hasObjectKind(each, 'replicated-logs'))
  if (!manifest || !object) throw new Error('there is no backup of the logs')
  const limits = describeWhatCannotBeRestored(
    assessed(manifest, { running: ['2.1.1'], backupVersions: ['2.1.1'] }).restores.filter(
      ({ what }) => what === 'replicated-log',
    ),
  )
  return { manifest, name: object.name, content: object.content, limits, said: said.join('\n') }
}

test('a log that has what the leader has is taken, and no other is read', async () => {
  await logOf('m1', current)
  const second = await logOf('m2', current)

  const { content, limits } = await taken()

  expect(content).toMatchObject({ from: 'm1', behind: [] })
  expect(limits).toEqual([])
  expect(second()).toBe(0)
})

test('a standby that was down during a change is passed over', async () => {
  await logOf('m1', outdated)
  await logOf('m2', current)

  const { name, content, limits } = await taken()

  expect(name).toBe('replicated-log/m2.tar.zst')
  expect(content).toMatchObject({ from: 'm2', behind: [] })
  expect(limits).toEqual([])
})

test('a log with holes is passed over, and the backup says how to repair it', async () => {
  await logOf('m1', withHoles)
  await logOf('m2', current)

  const { content, said } = await taken()

  expect(content).toMatchObject({
    from: 'm2',
    behind: [],
    incomplete: [{ from: 'm1', why: 'replicated_log: it lacks positions 13, 14' }],
  })
  expect(said).toContain('dcosctl restore --only replicated-log --node m1')
})

test('a log without the subnets of the overlay network is outdated, too', async () => {
  const recorded = new URL('../../fixtures/mesos/recorded/overlay_state/leader.json', import.meta.url)
  fake.overlays.push(objectAt({ at: parseJson(readFileSync(recorded, 'utf8')) }, 'at'))
  await logOf('m1', current)

  const { content } = await taken()

  expect(content.behind).toContain('lacks subnet 9.0.0.0/24 of 10.77.0.21 in dcos')
})

test('if every log is outdated, the best one is kept, and the backup says what it lacks', async () => {
  for (const master of ['m1', 'm2', 'm3']) await logOf(master, outdated)
  fake.registries[0] = registryThen()

  const { content, limits, said } = await taken()

  const behind = [
    'lacks quota of role shop (guarantees none; limits cpus 2, mem 1024)',
    'lacks weight 5 of role keeper',
    'still has weight 4 of role keeper',
  ]
  expect(content).toMatchObject({ from: 'm1', behind })
  const limit = `The replicated logs are older than the registry that the leader had: the copy ${behind.join(', ')}.`
  expect(limits).toEqual([limit])
  expect(said).toContain(limit)
})

/** The registry that the leader had when the outdated log was recorded. */
function registryThen() {
  const agent = (hostname: string, id: string) => ({ info: { hostname, id: { value: id } } })
  const [configs] = [objectAt({ at: json('replicated_log_outdated.quota_of_the_leader.json') }, 'at')]
  const weights = json('replicated_log_outdated.weights_of_the_leader.json')
  return {
    master: {},
    slaves: {
      slaves: [
        agent('10.77.0.21', 'dba4a58b-a993-47a2-a587-0463247f015b-S0'),
        agent('10.77.0.23', '6b5f3c2e-9a4d-4292-8893-dab1ff53e564-S0'),
        agent('10.77.0.22', '6b5f3c2e-9a4d-4292-8893-dab1ff53e564-S1'),
      ],
    },
    gone: {
      slaves: [
        { id: { value: 'dba4a58b-a993-47a2-a587-0463247f015b-S1' }, timestamp: { nanoseconds: 1_798_011_622_057e6 } },
      ],
    },
    quota_configs: configs?.configs ?? [],
    weights: Array.isArray(weights) ? weights.map(info => ({ info })) : [],
  }
}

test('if every log has holes, the backup promises nothing that a restore refuses', async () => {
  for (const master of ['m1', 'm2', 'm3']) await logOf(master, withHoles)

  const { manifest, limits } = await taken()

  const holes = 'it lacks positions 13, 14'
  expect(limits).toEqual([
    `The replicated logs can't be restored now: the backup has only incomplete logs, of m1: replicated_log: ${holes}.`,
  ])
  const restore = planRestore(fake.ctx, manifest.backup, { only: 'replicated-log', how: 'merge' })
  await expect(restore).rejects.toThrow(holes)
})

test('without a leader, the log of a majority that reaches furthest has everything', async () => {
  fake.node('m3').mesos = 'standby'
  await logOf('m1', outdated)
  await logOf('m2', current)
  fake.node('m3').reachable = false

  expect((await taken()).content).toMatchObject({ from: 'm2', behind: [] })
})

test('without a leader and a majority, nobody knows whether the log is new', async () => {
  fake.node('m3').mesos = 'standby'
  await logOf('m1', current)
  fake.node('m2').reachable = false
  fake.node('m3').reachable = false

  const { content, limits } = await taken()

  expect(content).toMatchObject({
    from: 'm1',
    notCompared: expect.stringContaining('no Mesos master is known to lead'),
  })
  expect(limits).toEqual([expect.stringContaining('The replicated logs may be outdated')])
})
