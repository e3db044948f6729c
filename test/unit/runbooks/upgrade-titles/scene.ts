// Plans the upgrade of a healthy fake cluster, and sets up the cluster and the run as each gate of that plan finds them.

import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import { errorMessage } from '../../../../src/base/errors.ts'
import { hashPackageIds } from '../../../../src/cluster/dcos/upgrade-script.ts'
import type { RunEvent } from '../../../../src/engine/events.ts'
import { type RunState, replayRunEvents } from '../../../../src/engine/state.ts'
import { zookeeperCopyScript } from '../../../../src/formats/zookeeper/hot-copy.ts'
import type { Action } from '../../../../src/plan/actions.ts'
import type { Check } from '../../../../src/plan/checks.ts'
import type { MemoryChanges } from '../../../../src/plan/memory.ts'
import type { CheckVerdict, Gate, PlanPart } from '../../../../src/plan/types.ts'
import { gateChecks } from '../../../../src/runs/gates.ts'
import { getRolloutStrategy } from '../../../../src/runs/rollout/strategy.ts'
import { createBackupWriter } from '../../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import type { Store } from '../../../../src/store/store.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { listMarathonZnodes } from '../../../utils/fake-session.ts'
import { type FakeContext, type FakeTask, fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ownKey } from '../../../utils/signing.ts'
import { copyOf } from '../../clients/zookeeper/member-files.ts'
import { unpackedFixture } from '../../formats/zookeeper/run-hot-copy.ts'
import { contentOf } from '../../store/content-of.ts'

export const now = '2026-11-20T02:30:00Z'
const run = '2026-11-20T020000Z-7f3a'
const script = 'echo "Expecting to upgrade DC/OS from 2.1.1 to 2.2.1."\npkgpanda activate dcos-config--new\n'
const newRelease = { version: '2.2.1', packages: hashPackageIds(['dcos-config--new']) }

export const masters = ['m1', 'm2', 'm3']
const agents = ['a1', 'a2', 'a3', 'a4']

export interface Scene extends FakeContext {
  readonly store: Store
  /** Each agent runs a replica of `db` on a volume, a broker of `queue` on a reservation, and a job of `batch`. */
  task(framework: 'db' | 'queue' | 'batch', agent: string): FakeTask
  tasksOf(framework: 'db' | 'queue' | 'batch'): FakeTask[]
  /** The one that the run has taken. */
  backup: 'read back' | 'not read back' | 'none'
}

let zookeeperFiles: Buffer | undefined
const getZookeeperFiles = (): Buffer => (zookeeperFiles ??= copyOf(unpackedFixture('3.4.14-small')))

function createScene(): Scene {
  const store = { ...createDirectoryStore(scratch()) }
  const fake = fakeContext({ agents: agents.length, store, file: { hooks: { check: 'true' } } })
  fake.ctx.addAgents(fake.agents)
  const members = masters.map(name => ({ name: `etcd-${fake.node(name).address}` }))
  for (const name of masters)
    Object.assign(fake.node(name), {
      etcd: { exit: 0, stdout: `${JSON.stringify({ members })}\n` },
      electionSays: ['wanted dcos-etcd=yes', 'uptime=9000'],
      hostSays: ['iam=0'],
      overlayRecovered: 1,
      listZnodes: () => listMarathonZnodes(fake.marathon.apps),
      streams: [{ word: zookeeperCopyScript, next: () => Readable.from([getZookeeperFiles()]) }],
    })
  const scriptDigest = createHash('sha256').update(script).digest('hex')
  for (const name of [...masters, ...agents]) Object.assign(fake.node(name), { script, scriptDigest })
  const launch = (name: string, more: Pick<FakeTask, 'holds'>): FakeTask[] => {
    const tasks = fake.agents.map(agent => ({
      id: `${name}-${agent.name}`,
      slave_id: agent.id,
      state: 'TASK_RUNNING',
      ...more,
    }))
    fake.frameworks.push({ id: `F-${name}`, name, roles: [name], connected: true, tasks })
    return tasks
  }
  const tasks = {
    db: launch('db', { holds: 'volume' }),
    queue: launch('queue', { holds: 'reservation' }),
    batch: launch('batch', {}),
  }
  return Object.assign(fake, {
    store,
    backup: 'read back' as const,
    tasksOf: (framework: keyof typeof tasks) => tasks[framework],
    task: (framework: keyof typeof tasks, agent: string) => tasks[framework][agents.indexOf(agent)] as FakeTask,
  })
}

/** What has happened before a gate is asked. */
interface Moment {
  readonly gate: Gate<Check>
  readonly events: readonly RunEvent[]
  readonly upgraded: readonly string[]
}

/** Goes through the plan in its order. Gates that pass may record what later ones compare with. */
export async function listMoments(): Promise<ReadonlyMap<string, Moment>> {
  const { ctx } = createScene()
  const scriptUrl = 'http://bootstrap.example/upgrade/0123/dcos_node_upgrade.sh'
  const plan = await getRolloutStrategy(ctx).planUpgrade(ctx, { scriptUrl })
  const by = { user: 'ann', host: 'control-1', pid: 1, token: 1 }
  const events: RunEvent[] = [{ event: 'run-started', run, plan, by }]
  const upgraded: string[] = []
  const moments = new Map<string, Moment>()

  async function visit(part: PlanPart<Action, Check>): Promise<void> {
    if (part.kind === 'gate') {
      const moment = { gate: part, events: [...events], upgraded: [...upgraded] }
      moments.set(part.id, moment)
      const verdict = await askAt(moment, undefined, event => events.push(event))
      events.push({ event: 'gate-passed', part: part.id, verdict })
    } else if (part.kind === 'step') {
      events.push(
        { event: 'step-started', part: part.id },
        { event: 'step-finished', part: part.id, found: 'absent', evidence: '' },
      )
      if (part.action.type === 'upgrade-node') upgraded.push(part.action.node)
    } else if (part.kind === 'rolling') {
      for (const [index, { node, parts }] of part.lanes.entries()) {
        if (part.soakGate && index === part.canaries) await visit(part.soakGate)
        events.push({ event: 'lane-started', rolling: part.id, node, reason: '' })
        for (const inner of parts) await visit(inner)
        events.push({ event: 'lane-finished', rolling: part.id, node })
      }
    } else for (const inner of [part.open, ...part.parts, part.close]) await visit(inner)
  }

  for (const part of plan.stages.flatMap(({ parts }) => parts)) await visit(part)
  return moments
}

/** What a check throws is no answer, as it is in a run. */
export async function askAt(
  { gate: { check }, events, upgraded }: Moment,
  change: (scene: Scene) => unknown = () => {},
  record: (event: RunEvent) => unknown = () => {},
): Promise<CheckVerdict> {
  const scene = createScene()
  for (const name of upgraded) Object.assign(scene.node(name), newRelease)
  const intactStore = { ...scene.store }
  change(scene)
  if (check.type === 'backup-fresh' && scene.backup !== 'none') await takeBackup(scene, intactStore)
  const remember = async (changes: MemoryChanges) => void record({ event: 'remembered', changes })
  return ask(check, scene, Object.assign({ remember }, replayRunEvents(events))).catch(error => ({
    passed: false,
    unknown: true,
    observed: errorMessage(error),
    expected: 'an answer',
  }))
}

const ask = async <A extends Check['type']>(check: Extract<Check, { type: A }>, { ctx }: Scene, state?: RunState) =>
  gateChecks[check.type](check, ctx, gateContextOf(state && { run: state }))

async function takeBackup({ ctx, id, backup }: Scene, store: Store): Promise<void> {
  const writer = createBackupWriter({
    store,
    cluster: { name: ctx.file.cluster.name, id },
    backup: run,
    encryption: 'none',
    readBack: backup === 'read back',
    signedBy: ownKey,
  })
  await writer.object('mesos/state.json', bytesToStream(Buffer.from('{}')), () => contentOf('mesos-state'))
  const [started, finished] = ['2026-11-20T02:00:00.000Z', '2026-11-20T02:01:00.000Z']
  await writer.commit({ dcosctl: '0.1.0', started, finished, host: 'control-1', way: 'files', absent: [] })
}
