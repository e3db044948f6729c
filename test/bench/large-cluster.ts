// A simulated cluster of any size, the commands that are timed on it, and what shows that each saw all of it.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { z } from 'zod'
import { repository } from '../lab/paths.ts'
import { built } from './bench-desk.ts'
import { type Cost, cost, missing } from './measure.ts'
import { type Proof, type Prove, prints } from './proof.ts'
import { startServer } from './zookeeper-server.ts'

export const tasksOfApp = 4
export const sizesOf = (agents: number) => ({ agents, apps: agents * 0.4, pods: agents * 0.1 })
type Sizes = ReturnType<typeof sizesOf>

export const largeClusterUnavailable = missing({ zookeeper: '/usr/share/java/zookeeper.jar' })

/** The cluster has three masters, no Admin Router and no backup. Every other check must pass. */
const failingChecks = `number-of-masters certificate znode-size backup-fresh backup-complete replicated-logs-whole
  backup-shrunk znodes-lost apps-lost jobs-lost backup-encrypted`.split(/\s+/)

const checkAnswer = z.object({ checks: z.array(z.object({ id: z.string(), healthy: z.boolean(), saw: z.string() })) })

const commands: Readonly<Record<string, (stdout: string, sizes: Sizes) => Proof>> = {
  status: (stdout, { agents, apps, pods }) =>
    prints(
      new RegExp(
        `^There is no good backup.\nTry this:.*\nQuorum +ZooKeeper 3 of 3; Mesos 3 of 3\nAgents +${agents} active\n` +
          `.*\nApps +${apps} and ${pods} pods, all healthy\nRun +none\n`,
        's',
      ),
    )(stdout),
  'check --all --json'(stdout, { agents, apps, pods }) {
    const { checks } = checkAnswer.parse(JSON.parse(stdout))
    const saw = (id: string) => checks.find(check => check.id === id)?.saw
    const failing = checks.filter(({ healthy }) => !healthy).map(({ id }) => id)
    return {
      'other checks that fail': [failing.filter(id => !failingChecks.includes(id)).map(id => `${id}: ${saw(id)}`), []],
      agents: [saw('agents-registered'), `${agents} active`],
      hosts: [saw('hosts-answer'), `53 of 53 can be reached; ${agents - 50} more agents not checked`],
      apps: [saw('apps-healthy'), `${apps + pods} apps and pods, all healthy`],
    }
  },
  'apps lint --live': (stdout, { apps, pods }) =>
    prints(new RegExp(`^${apps + pods} definitions checked: 0 errors`, 'm'))(stdout),
}

export interface HostSettings {
  readonly agents: number
  readonly zookeeperPort: number
  /** How much longer Mesos takes for its list of agents. */
  readonly listDelayMs?: number
  /** The files of that server. With them, the cluster has all that a backup and a rollout need. */
  readonly zookeeperFolder?: string
}

export interface ControlHost {
  readonly folder: string
  /** Times a command of the installed program. @throws Error if the hosts could not answer all that it asked */
  time(words: readonly string[], prove: Prove): ReturnType<typeof cost>
}

export async function withSimulatedHosts<T>(
  settings: HostSettings,
  work: (host: ControlHost) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-bench-large-'))
  const program = join(import.meta.dirname, 'large-cluster-server.ts')
  const hosts = spawn(process.execPath, [program, folder, JSON.stringify(settings)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const started = Promise.race([once(hosts.stdout, 'data'), once(hosts, 'exit')])
  const assertAllWasKnown = () => {
    const unknown = [...new Set(readFileSync(join(folder, 'unknown'), 'utf8').split('\n'))].join('\n')
    if (unknown) throw new Error(`Teach the simulated hosts this, in large-cluster-answers.ts:\n${unknown}`)
  }
  try {
    const dcosctl = built(repository, join(folder, 'installed'))
    await started
    if (hosts.exitCode !== null) throw new Error('The simulated hosts did not start.')
    const env = {
      PATH: process.env.PATH,
      HOME: folder,
      DCOSCTL_CONFIG: join(folder, 'dcosctl.yaml'),
      XDG_STATE_HOME: join(folder, 'state'),
    }
    const time: ControlHost['time'] = (words, prove) =>
      cost([dcosctl, ...words], { env, prove }).finally(assertAllWasKnown)
    return await work({ folder, time })
  } finally {
    hosts.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Returns the cost of each command. */
export async function measureLargeCluster(agents: number, listDelayMs = 0): Promise<ReadonlyMap<string, Cost>> {
  const zookeeper = await startServer()
  return withSimulatedHosts({ agents, zookeeperPort: zookeeper.port, listDelayMs }, async ({ time }) => {
    const costs = new Map<string, Cost>()
    for (const [command, prove] of Object.entries(commands))
      costs.set(command, await time(command.split(' '), stdout => prove(stdout, sizesOf(agents))))
    return costs
  }).finally(zookeeper.stop)
}
