// A backup that fails on a mistake in the cluster file reaches those whom `notify` names.
import { once } from 'node:events'
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { readProcessStart } from '../../../../src/cluster/lock/process-alive.ts'
import { runBackup } from '../../../../src/entry/backup.ts'
import {
  getLastBackupRecordPath,
  type LastBackupRecord,
  readLastBackupRecord,
  writeLastBackupRecord,
} from '../../../../src/runs/backup-command/record.ts'
import { scratch } from '../../../utils/scratch.ts'

afterEach(() => void vi.unstubAllEnvs())

const id = 'aa11bb22-0000-4000-8000-00000000cafe'
const withTypo = (text: string) => `${text}retension: { keep: { daily: 7 } }\n`

async function openSite(edit: (text: string) => string) {
  const folder = scratch()
  vi.stubEnv('XDG_STATE_HOME', folder)
  const heard = new Map<string, string>()
  const receiver = createServer(async (request, response) => {
    heard.set(request.url ?? '', (await request.toArray()).join(''))
    response.end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void receiver.close())
  await once(receiver, 'listening')
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`
  const [config, textfile] = [join(folder, 'dcosctl.yaml'), join(folder, 'zk.prom')]
  const text = `kind: zookeeper
cluster:
  name: zk
  id: ${id}
connect: 127.0.0.1:1
store: { directory: ${folder} }
encryption: none
notify:
  ping: { url: ${url}/ping }

# The chat of the team.
  webhook: { url: ${url}/hook }
  textfile: ${textfile}
`
  writeFileSync(config, edit(text), { mode: 0o600 })
  const output = { printNote() {}, report: vi.fn(), jsonEnabled: () => false }
  return {
    config,
    textfile,
    heard,
    recordPath: getLastBackupRecordPath(process.env, 'zk'),
    fail: (plan = false) =>
      expect(runBackup(output, { config, plan, unattended: true })).rejects.toMatchObject({ code: 'USAGE' }),
  }
}

test.each<[string, (text: string) => string, string?]>([
  ['a misspelt key', withTypo],
  ['a broken rule', text => text.replace('encryption: none\n', '')],
  ['an open bracket before it', text => text.replace('encryption: none', 'encryption: [none')],
  ['an open quote before it', text => text.replace('connect: ', 'connect: "')],
  ['a tab after it', text => `${text}\tretention: {}\n`],
  ['a key that is there twice, with Windows line ends', text => `${text}encryption: none\n`.replaceAll('\n', '\r\n')],
  ['a key that has slipped into it', text => `${text}  retention: {}\n`],
  ['a wrong id', text => text.replace(id, 'cafe')],
  ['no cluster', text => text.replace('cluster:', 'clutser:'), 'unknown'],
])('notify is read in a file with %s', async (_, edit, name = 'zk') => {
  const { config, textfile, heard, fail } = await openSite(edit)

  await fail()

  expect([...heard.keys()].sort()).toEqual(['/hook', '/ping/fail'])
  expect(JSON.parse(heard.get('/hook') ?? '')).toMatchObject({
    event: 'failure',
    exit: 2,
    cluster: { name },
    text: expect.stringContaining(`${config} has `),
    newestGoodTrouble: expect.stringContaining('the stores were not asked'),
  })
  expect(readFileSync(textfile, 'utf8')).toMatch(/^dcosctl_backup_last_failed\{.* 1$/m)
})

test("a mistake in one recipient's settings is sent to the others", async () => {
  const { heard, fail } = await openSite(text => text.replace('webhook: { url', 'webhook: { ulr'))

  await fail()

  expect([...heard.keys()]).toEqual(['/ping/fail'])
})

test('a plan sends nothing, nor does a file that others can write', async () => {
  const { config, textfile, recordPath, heard, fail } = await openSite(withTypo)

  await fail(true)
  chmodSync(config, 0o666)
  await fail()

  expect([heard.size, existsSync(textfile), existsSync(recordPath)]).toEqual([0, false, false])
})

const at = '2026-11-20T02:00:00.000Z'
const goodNight: LastBackupRecord = {
  format: 'dcosctl-last-backup',
  version: 1,
  clusterId: id,
  started: at,
  process: null,
  ended: { at, exit: 0, code: 'DONE', what: '' },
  lastSuccess: { backup: '2026-11-20T020000Z-7f3a', started: at, finished: at, bytes: 1, objects: 1, level: 'stored' },
}

test('the record and the metrics keep the last good backup', async () => {
  const { textfile, recordPath, fail } = await openSite(withTypo)
  await writeLastBackupRecord(recordPath, goodNight)

  await fail()

  const { lastSuccess } = goodNight
  expect(await readLastBackupRecord(recordPath, id)).toMatchObject({ ended: { exit: 2 }, lastSuccess })
  expect(readFileSync(textfile, 'utf8')).toMatch(
    new RegExp(`^dcosctl_backup_newest_good_timestamp_seconds.* ${Date.parse(at) / 1000}$`, 'm'),
  )
})

test('the record of a running backup stays', async () => {
  const { recordPath, fail } = await openSite(withTypo)
  const { pid } = process
  const running = { ...goodNight, process: { pid, mark: readProcessStart(pid) ?? '' }, ended: null }
  await writeLastBackupRecord(recordPath, running)

  await fail()

  expect(await readLastBackupRecord(recordPath, id)).toEqual(running)
})
