// Plays one seed: an operator upgrades, interrupts now and then, and resumes without repairing anything.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { decodedJournals } from '../upgrades/cached-journal.ts'
import { installFakeBackup } from '../upgrades/fake-backup.ts'
import { lockService } from '../upgrades/fake-lock.ts'
import { Random } from '../upgrades/random.ts'
import { scriptUrl } from '../upgrades/scenario.ts'
import { type Interruption, type Screen, type } from '../upgrades/terminal.ts'
import { disk } from '../upgrades/virtual-disk.ts'
import { passTime, resetTime } from '../upgrades/virtual-time.ts'
import { startChurn } from './churn.ts'
import { installHarm } from './harm.ts'
import { Oracle } from './oracle.ts'
import { releaseScenarioOf } from './scenario.ts'
import { World } from './world.ts'

export async function simulate(seed: number) {
  const stateHome = mkdtempSync(join(tmpdir(), 'dcosctl-releases-'))
  process.env.XDG_STATE_HOME = stateHome
  try {
    resetTime()
    decodedJournals.clear()
    installFakeBackup()
    const world = new World(releaseScenarioOf(seed))
    const { cluster, trace } = world.simulation
    const oracle = new Oracle(world)
    lockService.hasQuorum = () => cluster.hasQuorum
    trace.log(JSON.stringify({ masters: cluster.masters.length, agents: cluster.agents.length, ...world.scenario }))
    installHarm(world, oracle)
    startChurn(world, oracle)
    await operate(world, oracle)
    return { lines: trace.lines, reached: trace.reached, violations: [...oracle.broken, ...trace.violations] }
  } finally {
    rmSync(stateHome, { recursive: true, force: true })
  }
}

async function operate(world: World, oracle: Oracle): Promise<void> {
  const { trace } = world.simulation
  const random = new Random(world.scenario.seed, 'operator')
  let { interruptions, resumesWithoutRepair } = world.scenario
  for (let line = `upgrade --script-url ${scriptUrl}`; ; line = 'run resume') {
    const firstLine = trace.lines.length
    const interruption = interruptions-- > 0 ? drawInterruption(world, random) : undefined
    const screen = await typeAndWatch(world, oracle, line, interruption)
    const isInterrupted = trace.lines.slice(firstLine).some(text => text.endsWith(`operator: ${interruption?.how}`))
    if (screen.exit === 0 || !isInterrupted) {
      oracle.onExit(screen)
      if (screen.exit === 0 || !oracle.hasHarmShown || resumesWithoutRepair-- === 0) return
      trace.reached.add('resume without a repair')
    }
    await passTime(random.pick([1, 60, 400]))
  }
}

function drawInterruption({ simulation, scenario }: World, random: Random): Interruption {
  const how = random.pick(['kill', 'kill', 'Ctrl-C', 'Ctrl-C twice'] as const)
  const lanesBeforeSoak = simulation.cluster.masters.length + scenario.limits.canaries
  if (random.chance(0.3)) {
    const afterSeconds = random.between(0, scenario.soakSeconds)
    return { how, event: '"lane-finished"', afterWrites: lanesBeforeSoak, afterSeconds }
  }
  return {
    how,
    event: random.pick(['"lane-started"', '"step-started"', '"lane-finished"']),
    afterWrites: Math.ceil(random.between(0, lanesBeforeSoak + 1)),
    afterSeconds: random.pick([0, random.between(0, 60)]),
  }
}

function typeAndWatch(world: World, oracle: Oracle, line: string, interruption?: Interruption): Promise<Screen> {
  const screen = type(world.simulation, line, interruption)
  const { onAppend } = disk
  disk.onAppend = records => {
    onAppend(records)
    for (const [, name = ''] of records.matchAll(/"step-started","part":"agents\/([^/]+)/g)) {
      const agent = world.simulation.machineNamed(name)
      if (!agent) continue
      world.agentsInTurn.add(agent)
      oracle.onTurn(agent)
    }
  }
  return screen
}
