// Commands that ask their own question, because they start no new plan: without your yes, they change nothing.
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Config } from '@oclif/core'
import { afterEach, expect, test, vi } from 'vitest'
import RunAdopt from '../../../commands/run/adopt.ts'
import * as cluster from '../../../src/cli/open-cluster.ts'
import { createInitialRunState } from '../../../src/engine/state.ts'
import * as runs from '../../../src/runs/find-run.ts'
import * as resume from '../../../src/runs/resume.ts'
import * as installed from '../../../src/schedule/installed.ts'
import { removeSchedule } from '../../../src/schedule/remove.ts'
import * as systemd from '../../../src/schedule/systemctl.ts'
import { planFor } from '../../unit/runs/killed/world.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'

afterEach(() => void vi.restoreAllMocks())

test.each([
  [[], 'this needs your confirmation'],
  [['--confirm', 'staging'], '--confirm names staging'],
  [['--confirm', 'orchard'], 'the run is taken over'],
])("`run adopt` takes a run over only with the cluster's name: %j", async (flags, message) => {
  const { ctx } = fakeContext()
  const [run, at] = ['2026-11-20T020000Z-7f3a', '2026-11-20T02:00:00.000Z']
  const plan = planFor(ctx, { lock: 'changing', onFailure: 'pause' })
  const by = { user: 'ann', host: 'laptop', pid: 1, token: 1 }
  const state = createInitialRunState({ event: 'run-started', run, plan, by })
  vi.spyOn(cluster, 'withCluster').mockImplementation((_, work) => work(ctx))
  vi.spyOn(runs, 'loadRun').mockResolvedValue({ run, folder: scratch(), state, startedAt: at, lastAt: at })
  vi.spyOn(resume, 'adoptRun').mockRejectedValue(new Error('the run is taken over'))
  const config = new Config({ root: scratch() })
  vi.spyOn(config, 'runHook').mockResolvedValue({ successes: [], failures: [] })

  await expect(new RunAdopt([run, ...flags], config).run()).rejects.toThrow(message)
})

test.each([
  ['edited', 'this needs your confirmation'],
  ['foreign', 'dcosctl did not write it'],
] as const)('a schedule is not removed unasked if its file is %s', async (is, message) => {
  const path = join(scratch(), 'dcosctl-orchard')
  writeFileSync(path, 'a line')
  // Nothing here may reach this machine's own systemd or schedules.
  vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(0)
  vi.spyOn(systemd, 'isSystemdRunning').mockReturnValue(false)
  const found = { system: 'cron', files: [{ path, seen: { kind: is, text: 'a line' } }] }
  vi.spyOn(installed, 'findInstalledSchedules').mockResolvedValue([found as unknown as installed.InstalledSchedule])

  await expect(removeSchedule(fakeContext().ctx.file, { confirm: undefined, show() {} })).rejects.toThrow(message)

  expect(existsSync(path)).toBe(true)
})
