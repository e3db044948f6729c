// A schedule is installed only after its command has worked and you agreed, and never over somebody else's file.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { toFlags } from '../../../src/base/text/suggestion.ts'
import { parseCron } from '../../../src/formats/cron-expression.ts'
import type { Schedule } from '../../../src/schedule/files.ts'
import { installSchedule } from '../../../src/schedule/install.ts'
import * as installed from '../../../src/schedule/installed.ts'
import * as systemd from '../../../src/schedule/systemctl.ts'
import * as files from '../../../src/schedule/write-files.ts'
import { scratch } from '../../utils/scratch.ts'

// Nothing here may reach this machine's own systemd or schedules.
beforeEach(() => {
  vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(0)
  vi.spyOn(systemd, 'isSystemdRunning').mockReturnValue(true)
  vi.spyOn(systemd, 'runSystemctl').mockResolvedValue()
  vi.spyOn(installed, 'findInstalledSchedules').mockResolvedValue([])
})
afterEach(() => void vi.restoreAllMocks().unstubAllEnvs())

/** @param trial how the script that stands in for dcosctl ends */
function setUp(trial: 'true' | 'false', kept = {}, undeletableStores: readonly string[] = []) {
  const homeDir = scratch()
  const launcherPath = join(homeDir, 'dcosctl')
  writeFileSync(launcherPath, `#!/bin/sh\necho '${JSON.stringify({ undeletableStores })}'\n${trial}\n`, { mode: 0o755 })
  const { username: user, uid, gid } = userInfo()
  const [path, configPath, cron] = [join(homeDir, 'lab.timer'), join(homeDir, 'lab.yaml'), '0 2 * * *']
  const schedule: Schedule = {
    facts: {
      cluster: 'lab',
      id: 'c-1',
      system: 'systemd',
      cron,
      jitter: 0,
      user,
      home: homeDir,
      launcher: launcherPath,
      config: configPath,
    },
    cronExpression: parseCron(cron),
    command: { launcherPath, configPath, maxStartDelay: undefined, waitIfBusy: undefined },
    environment: { HOME: homeDir, PATH: '/usr/bin:/bin', ...kept },
    mailTo: undefined,
  }
  const made = { schedule, files: [{ path, text: 'our timer' }] }
  const prompts = { show() {}, describeUpkeep: () => '', typedFlags: toFlags({ cron }) }
  const install = (confirm: string) => installSchedule(made, { name: user, uid, gid, homeDir }, { ...prompts, confirm })
  return { path, install }
}

test('a schedule whose command works is installed', async () => {
  const { path, install } = setUp('true')

  expect(await install('lab')).toMatchObject({ status: 'installed' })
  expect(readFileSync(path, 'utf8')).toBe('our timer')
})

test('the prune is left out of a store in which the trial could not delete', async () => {
  const write = vi.spyOn(files, 'writeAndActivateSchedule').mockResolvedValue()

  await setUp('true', {}, ['offsite']).install('lab')

  expect(write.mock.calls[0]?.[0][0]?.text).toMatch(/^ExecStart=.* --upkeep --no-prune-in offsite$/m)
})

test.each([
  ['its command fails', 'false', 'lab', 'The backup command fails'],
  ['you confirm another cluster', 'true', 'staging', '--confirm names staging'],
] as const)('nothing is installed if %s', async (_, launcher, confirm, message) => {
  const { path, install } = setUp(launcher)

  await expect(install(confirm)).rejects.toThrow(message)
  expect(existsSync(path)).toBe(false)
})

test("somebody else's file is left alone", async () => {
  const { path, install } = setUp('true')
  writeFileSync(path, 'their timer')

  await expect(install('lab')).rejects.toThrow('dcosctl did not write it')
  expect(readFileSync(path, 'utf8')).toBe('their timer')
})

test('a failed trial says what its environment lacks, and how a variable gets past sudo', async () => {
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'key')
  vi.stubEnv('SUDO_USER', 'ana')

  await expect(setUp('false').install('lab')).rejects.toMatchObject({
    state: expect.stringMatching(/has only HOME and PATH\.\nIt never gets .*AWS_ACCESS_KEY_ID/),
    next: expect.arrayContaining([expect.stringMatching(/AWS_PROFILE.*: {2}sudo NAME=VALUE dcosctl backup schedule/)]),
  })
})

test('the command for sudo passes on the flags, and the variables that the schedule keeps', async () => {
  vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(1000)

  await expect(setUp('true', { AWS_PROFILE: 'backup' }).install('lab')).rejects.toMatchObject({
    next: expect.arrayContaining([
      expect.stringMatching(/sudo AWS_PROFILE=backup \S+ backup schedule --config \S+ --cron '0 2 \* \* \*'$/),
    ]),
  })
})
