// A scheduled backup that does not start is found at once, with its cause. systemctl and journalctl are mocks.
// @module-tag slow
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join, resolve } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { parseCron } from '../../../src/formats/cron-expression.ts'
import { parseScheduleEnvironment, renderScheduleFiles } from '../../../src/schedule/files.ts'
import { classifyManagedFile } from '../../../src/schedule/managed-file.ts'
import { findWhyScheduledBackupCannotStart } from '../../../src/schedule/start-failure.ts'
import { scratch } from '../../utils/scratch.ts'

const systems = ['cron', 'systemd'] as const
const launcherOfRepository = resolve(import.meta.dirname, '../../../bin/dcosctl')
const program = (path: string, script: string) => writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 })

function host(system: 'cron' | 'systemd', unit = 'Result=success', journal = '') {
  const home = scratch()
  const [bin, launcherPath, configPath] = [join(home, 'bin'), join(home, 'bin/dcosctl'), join(home, 'lab.yaml')]
  mkdirSync(bin)
  program(launcherPath, 'exit 0')
  program(join(bin, 'systemctl'), `printf '%s\\n' ${unit} ExecMainPID=77`)
  program(join(bin, 'journalctl'), `case "$*" in *_PID=77) echo '${journal}';; esac`)
  vi.stubEnv('PATH', `${bin}:${process.env.PATH}`)
  onTestFinished(() => void vi.unstubAllEnvs())
  const user = userInfo().username
  const facts = {
    cluster: 'lab',
    id: '1',
    system,
    cron: '0 2 * * *',
    jitter: 0,
    user,
    home,
    launcher: launcherPath,
    config: configPath,
  }
  const environment = { HOME: home, PATH: `${bin}:/usr/bin:/bin`, NO_PROXY: 'a=b, 100% $c' }
  const command = { launcherPath, configPath, maxStartDelay: undefined, waitIfBusy: undefined }
  const files = renderScheduleFiles({
    facts,
    cronExpression: parseCron(facts.cron),
    command,
    environment,
    mailTo: undefined,
  })
  const installed = { system, files: files.map(({ path, text }) => ({ path, seen: classifyManagedFile(text) })) }
  return {
    bin,
    launcher: launcherPath,
    config: configPath,
    files,
    environment,
    failure: () => findWhyScheduledBackupCannotStart(installed, facts),
  }
}

test.for(systems)('%s: the trial has the variables of the installed file', async system => {
  const { files, environment, failure } = host(system)

  expect(parseScheduleEnvironment(files[0]?.text ?? '')).toMatchObject(environment)
  expect(await failure()).toBeUndefined()
})

test.for(systems)('%s: Node.js is gone, and no start has failed yet', async system => {
  const { bin, launcher, failure } = host(system)
  copyFileSync(launcherOfRepository, launcher)
  program(join(bin, 'node'), 'exit 127')

  expect((await failure())?.message).toBe(
    "the scheduled backup can't start: dcosctl needs Node.js 26.15 or newer; none was found",
  )
})

test('a mistake in the cluster file of the schedule', async () => {
  const { launcher, config, failure } = host('cron')
  program(launcher, `exec ${launcherOfRepository} "$@"`)
  const good =
    'cluster: { name: lab, id: 0b767f2a-77c7-4076-9e05-c6ad8e28c8a0 }\nmasters: [{ name: m1, address: 127.0.0.1 }]\nssh: {}\n'
  writeFileSync(config, good)
  expect(await failure()).toBeUndefined()

  writeFileSync(config, `${good}stor: {}\n`)

  expect((await failure())?.message).toMatch(/can't start: .* line 4: stor is not a key that dcosctl knows$/)
})

test.for([
  ['Result=exit-code ExecMainStatus=2', 'Error: no Node.js.\nTry this:\n  * x', '(exit 2): no Node.js'],
  ['Result=exit-code ExecMainStatus=200', 'Failed at step CHDIR', '(exit 200): Failed at step CHDIR'],
  ['Result=timeout ExecMainStatus=15', '', '(timeout)'],
] as const)('a unit that failed with %s, although the trial works', async ([unit, journal, message]) => {
  expect((await host('systemd', unit, journal).failure())?.message).toBe(
    `the last start of dcosctl-backup-lab.service failed ${message}`,
  )
})

test('a backup that started and failed has reported that itself', async () => {
  expect(await host('systemd', 'Result=exit-code ExecMainStatus=4').failure()).toBeUndefined()
})
