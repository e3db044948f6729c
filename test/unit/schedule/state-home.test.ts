// Scheduled backups are signed with the operator's key, or the operator is told that they are not.
import { writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { openAccountSigningKeys } from '../../../src/cluster/context/open-store.ts'
import * as accounts from '../../../src/schedule/account.ts'
import * as daemon from '../../../src/schedule/cron-daemon.ts'
import { parseScheduleEnvironment } from '../../../src/schedule/files.ts'
import * as installing from '../../../src/schedule/install.ts'
import * as installed from '../../../src/schedule/installed.ts'
import { classifyManagedFile } from '../../../src/schedule/managed-file.ts'
import { setUpSchedule } from '../../../src/schedule/set-up.ts'
import { scratch } from '../../utils/scratch.ts'

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

const makeKey = (environment = process.env) => openAccountSigningKeys({ signers: [] }, environment).ownOrNewKey()

/** An account with an empty home. Nothing reaches this machine's own schedules. */
function host(uid = userInfo().uid) {
  const homeDir = scratch()
  const config = join(homeDir, 'lab.yaml')
  const file = {
    cluster: { name: 'lab', id: '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0' },
    masters: [{ name: 'm1', address: '192.0.2.1' }],
    ssh: {},
    store: { directory: homeDir },
    encryption: 'none',
  }
  writeFileSync(config, JSON.stringify(file), { mode: 0o600 })
  vi.stubEnv('HOME', homeDir)
  for (const name of ['XDG_STATE_HOME', 'SUDO_USER', 'DCOSCTL_SIGNING_KEY']) vi.stubEnv(name, undefined)
  vi.spyOn(accounts, 'lookUpAccount').mockResolvedValue({ name: 'ops', uid, gid: uid, homeDir })
  vi.spyOn(installing, 'installSchedule').mockImplementation(async ({ files }) => ({ status: 'installed', files }))
  const found = vi.spyOn(installed, 'findInstalledSchedules').mockResolvedValue([])
  return async (system: 'cron' | 'systemd' = 'systemd') => {
    const notes: string[] = []
    const { json } = await setUpSchedule({ config, system, cron: '0 4 * * *', plan: false }, homeDir, note =>
      notes.push(note),
    )
    const files = json.files.map(({ path, text }) => ({ path, seen: classifyManagedFile(text) }))
    found.mockResolvedValue([{ system, files }])
    const environment = parseScheduleEnvironment(json.files[0]?.text ?? '')
    return { environment, notes: notes.join(' ').replaceAll(/\s+/g, ' ') }
  }
}

function enterSudo() {
  vi.stubEnv('SUDO_USER', 'ops')
  vi.stubEnv('HOME', scratch())
  vi.stubEnv('XDG_STATE_HOME', undefined)
}

test.each([
  ['XDG_STATE_HOME', 'cron'],
  ['XDG_STATE_HOME', 'systemd'],
  ['HOME', 'cron'],
] as const)('with another %s, %s signs with the same key as the operator', async (name, system) => {
  const install = host()
  vi.stubEnv(name, scratch())
  const { path } = await makeKey()

  const { environment, notes } = await install(system)

  expect(`${environment.XDG_STATE_HOME}/dcosctl/signing-key`).toBe(path)
  expect(notes).not.toContain('key')
})

test('the key and the S3 server that variables name are those of the schedule too', async () => {
  const install = host()
  const { path } = await makeKey()
  enterSudo()
  const variables = { DCOSCTL_SIGNING_KEY: path, AWS_ENDPOINT_URL: 'http://127.0.0.1:9' }
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)

  expect(await install()).toMatchObject({ environment: variables, notes: '' })
  vi.stubEnv('AWS_ENDPOINT_URL', 'http://ops:sesame@127.0.0.1:9')
  await expect(install()).rejects.toThrow('holds a user or password')
})

test('with the usual folder, the files name none', async () => {
  const install = host()
  await makeKey()
  const { environment, notes } = await install()

  expect([environment.XDG_STATE_HOME, notes]).toEqual([undefined, ''])
})

test('where sudo has dropped the variable, a warning says how to pass it', async () => {
  const install = host()
  enterSudo()

  expect((await install()).notes).toMatch(/will make a new signing key.*sudo XDG_STATE_HOME=/)
})

test('installing again under sudo keeps the folder', async () => {
  const install = host()
  const folder = scratch()
  vi.stubEnv('XDG_STATE_HOME', folder)
  await makeKey()
  await install()
  enterSudo()

  expect(await install()).toMatchObject({ environment: { XDG_STATE_HOME: folder }, notes: '' })
})

test("another user does not get the operator's folder, and the operator hears of the other key", async () => {
  const install = host(userInfo().uid + 1)
  await makeKey()
  vi.stubEnv('XDG_STATE_HOME', scratch())
  await makeKey()

  const { environment, notes } = await install()

  expect(environment.XDG_STATE_HOME).toBeUndefined()
  expect(notes).toMatch(/you don't trust.*`signers`.* ssh-ed25519 /)
})

test.each([true, false])('installing warns unless a cron daemon runs (%s)', async isRunning => {
  const install = host()
  vi.spyOn(daemon, 'isCronDaemonRunning').mockResolvedValue(isRunning)

  expect((await install('cron')).notes.includes('no cron daemon')).toBe(!isRunning)
})
