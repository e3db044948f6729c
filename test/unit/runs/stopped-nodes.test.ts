// What `run abandon` does about the nodes that the run had taken down.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { startNodeStep } from '../../../src/clients/ssh/node-step.ts'
import { startDcosServicesCommand } from '../../../src/cluster/dcos/interrupted-swap.ts'
import { nodeStatusScript } from '../../../src/cluster/dcos/node.ts'
import { LockNotHeldError } from '../../../src/cluster/lock/zookeeper/errors.ts'
import type { RunEvent } from '../../../src/engine/events.ts'
import { createJournal, readJournal } from '../../../src/engine/journal-file.ts'
import { getRunFolder, getRunsFolder } from '../../../src/engine/runs.ts'
import { systemClock } from '../../../src/engine/system-clock.ts'
import type { Action } from '../../../src/plan/actions.ts'
import { lane, nonEmptyStages, rolling, stage, step } from '../../../src/plan/builders.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import * as locks from '../../../src/runs/relock.ts'
import { buildRunReport } from '../../../src/runs/reports/format-run.ts'
import { abandonRun } from '../../../src/runs/resume.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'

const run = '2026-11-20T020000Z-7f3a'
const node = 'm2'
const part = 'masters/m2/work'
const script = { url: 'http://bootstrap.example/up.sh', sha256: 'ab'.repeat(32), from: '2.1.1', to: '2.2.1' }
const upgrade: Action = { type: 'upgrade-node', node, role: 'master', script }
const restart = { type: 'restart-node', node, role: 'master' } as const
const install: Action = {
  ...{ type: 'install-node', node, address: '127.0.0.12', role: 'master', version: '2.1.1' },
  ...{ url: script.url, sha256: script.sha256, resolvers: [] },
}
const started: RunEvent = { event: 'step-started', part }
const failed: readonly RunEvent[] = [started, { event: 'step-failed', part, error: 'exit 1' }]
const finished: readonly RunEvent[] = [started, { event: 'step-finished', part, found: 'absent', evidence: 'done' }]

let fake: FakeContext
const release = vi.fn(async () => {})
const assertHeld = vi.fn(async () => {})
const getFolder = () => getRunFolder(getRunsFolder(process.env, 'orchard'), run)

beforeEach(() => {
  vi.stubEnv('XDG_STATE_HOME', scratch())
  fake = fakeContext()
  fake.node(node).units = []
  release.mockClear()
  const handle = { token: 1, lossSignal: new AbortController().signal, assertHeld }
  vi.spyOn(locks, 'relock').mockResolvedValue({ session: undefined, lock: { handle, release } } as never)
})
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

async function abandon(action: Action = upgrade, events = failed, runbook: DcosPlan['runbook'] = 'upgrade') {
  const patience = { within: 1, every: 1, steady: 0 }
  const rules = { order: 'as-listed', atMost: 1, canaries: 0, soak: 0, budget: { failures: 0 }, patience } as const
  const masters = rolling('masters', 'Masters', rules, [lane(node, [step('work', 'Work', action)])])
  const plan: DcosPlan = {
    ...{ format: 1, runbook, lock: 'changing', onFailure: 'pause', cluster: fake.ctx.file.cluster },
    ...{ title: 'Work', notes: [], accepted: [], stages: nonEmptyStages(stage('masters', 'Masters', [masters])) },
  }
  const journal = await createJournal(getFolder(), systemClock)
  await journal.append([
    { event: 'run-started', run, plan, by: { user: 'ops', host: 'desk', pid: 7, token: 1 } },
    { event: 'lane-started', rolling: 'masters', node, reason: 'its turn' },
    ...events,
  ])
  await journal.close()
  const result = await abandonRun(fake.ctx, run, 'enough', { quiet: true })
  const { text, json } = buildRunReport(result)
  expect(json.status).toBe('abandoned')
  return { text: text.replaceAll(/\s+/g, ' '), nodes: result.stoppedNodes, isUp: fake.node(node).units.length > 0 }
}

function answer(wanted: string, reply: () => Promise<{ exit: number; stdout: string; stderr: string }>): void {
  const { host } = fake.node(node)
  const { run: runScript } = host
  vi.spyOn(host, 'run').mockImplementation((text, options) => (text === wanted ? reply() : runScript(text, options)))
}

test.each<[string, Action, readonly RunEvent[]]>([
  ['an upgrade has failed', upgrade, failed],
  ['an upgrade waits for its checks', upgrade, finished],
  ['a restart was cut off', restart, [started]],
  ['a command has failed', { type: 'run-command', node, command: 'true', timeLimit: 9 }, failed],
  ['a reboot is over', { type: 'reboot-node', node, onlyIfNeeded: false, timeLimit: 9 }, finished],
  ['a new installation waits for its checks', install, finished],
])('a stopped node is started if %s', async (_, action, events) => {
  expect(await abandon(action, events)).toMatchObject({
    text: expect.stringContaining('Started the DC/OS services of m2, which were stopped.'),
    nodes: [{ node, state: 'started' }],
    isUp: true,
  })
})

test.each<[string, Action, readonly RunEvent[], DcosPlan['runbook']?]>([
  ['its step has not begun', upgrade, []],
  ['it was upgraded before', upgrade, [started, { event: 'step-finished', part, found: 'in-place', evidence: '' }]],
  ['the run is done with it', upgrade, [...finished, { event: 'lane-finished', rolling: 'masters', node }]],
  ['only one service was restarted', { ...restart, service: 'marathon' }, failed],
  ['it has the installation that was to be replaced', install, failed],
  ['the run is a recovery', install, finished, 'recover'],
])('a stopped node is left alone if %s', async (_, action, events, runbook) => {
  expect(await abandon(action, events, runbook)).toMatchObject({ nodes: [], isUp: false })
})

test('a member of an ensemble has no DC/OS to start', async () => {
  fake = { ...fake, ctx: { ...fake.ctx, file: { ...fake.ctx.file, kind: 'zookeeper' } } }
  const reboot = { type: 'reboot-node', node, onlyIfNeeded: false, timeLimit: 9 } as const

  expect(await abandon(reboot, finished)).toMatchObject({ nodes: [], isUp: false })
})

test('nothing is said of a node that runs', async () => {
  fake = fakeContext()

  expect(await abandon()).toMatchObject({ text: `Work: abandoned. Run ${run}.`, nodes: [] })
})

test.each<[string, string, () => unknown]>([
  [
    'm2 is down: DC/OS is half installed. Try this: * install it again: dcosctl node reinstall m2',
    'down',
    () => Object.assign(fake.node(node), { swap: 'install_progress' }),
  ],
  [
    'm2 is down: a recovery keeps its services stopped.',
    'down',
    () => answer(nodeStatusScript, async () => ({ exit: 0, stdout: 'held=yes\n', stderr: '' })),
  ],
  [
    `${run}. ${part} of run old still runs on m2. Until it has ended, m2 counts as down.`,
    'down',
    () => startNodeStep(fake.node(node).host, { run: 'old', part, script: 'sleep infinity', token: 1 }),
  ],
  [
    'm2 is down: without the lock, dcosctl starts nothing.',
    'down',
    () => vi.mocked(locks.relock).mockRejectedValue(new LockNotHeldError(run)),
  ],
  ['m2 is down: without the lock', 'down', () => assertHeld.mockRejectedValueOnce(new Error('lost'))],
  [
    'dcosctl node exec m2 --sudo -- systemctl start --no-block dcos.target',
    'down',
    () => answer(startDcosServicesCommand, async () => ({ exit: 1, stdout: '', stderr: 'no bus' })),
  ],
  [
    `${run}. Can't tell whether m2 is down, or still runs a step: m2 can't be reached: no route to host. Try this:`,
    'unknown',
    () => Object.assign(fake.node(node), { reachable: false }),
  ],
])('the run ends without a start, and says: %s', async (words, state, spoil) => {
  await spoil()

  expect(await abandon()).toMatchObject({ text: expect.stringContaining(words), nodes: [{ state }], isUp: false })
})

test('the start comes before the end of the run and of its lock', async () => {
  const seen: unknown[] = []
  answer(startDcosServicesCommand, async () => {
    seen.push((await readJournal(getFolder())).at(-1)?.event.event, release.mock.calls.length)
    return { exit: 0, stdout: '', stderr: '' }
  })

  await abandon()

  expect(seen).toEqual(['step-failed', 0])
})
