// Plays one seed.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { decodedJournals } from '../upgrades/cached-journal.ts'
import { installFakeBackup } from '../upgrades/fake-backup.ts'
import { lockService } from '../upgrades/fake-lock.ts'
import { passTime, resetTime } from '../upgrades/virtual-time.ts'
import { startChurn, startSeconds } from './churn.ts'
import { installHarms } from './harm.ts'
import { Operator } from './operator.ts'
import { busyScenarioOf } from './scenario.ts'
import { World } from './world.ts'

export async function simulate(seed: number) {
  const stateHome = mkdtempSync(join(tmpdir(), 'dcosctl-busy-'))
  process.env.XDG_STATE_HOME = stateHome
  try {
    resetTime()
    decodedJournals.clear()
    installFakeBackup()
    const world = new World(busyScenarioOf(seed))
    const { cluster, trace, scenario } = world
    lockService.hasQuorum = () => cluster.hasQuorum
    trace.log(JSON.stringify(scenario))
    installHarms(world)
    startChurn(world)
    const operator = new Operator(world)
    await passTime(startSeconds)
    for (const command of scenario.commands) if (!(await operator.run(command))) break
    return { lines: trace.lines, reached: trace.reached, violations: [...operator.violations, ...trace.violations] }
  } finally {
    rmSync(stateHome, { recursive: true, force: true })
  }
}
