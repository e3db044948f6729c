// The disk of a real folder that looks like a node: what is found there, what is deleted, and what never is.
// @module-tag heavy

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { freeDiskHandler } from '../../../../src/operations/disk/free-disk.ts'
import {
  estimateSecondsUntilFull,
  freeSpaceHistoryFile,
  recordFreeSpace,
} from '../../../../src/operations/disk/growth.ts'
import { measureDisks } from '../../../../src/operations/disk/measure-disks.ts'
import { getMeasureVariables, measureDisksScript, parseNodeDisks } from '../../../../src/operations/disk/node-disks.ts'
import { planFreeDisk } from '../../../../src/operations/disk/plan-free-disk.ts'
import type { Action } from '../../../../src/plan/actions.ts'
import { parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { reportTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { formatVerbosePlan } from '../../plan/plan-text.ts'
import { containers, runs, UsedNode } from './used-node.ts'

type FreeDisk = Extract<Action, { type: 'free-disk' }>

const stepContext = stepContextOf({ part: 'delete/images' })

/** The steps by kind. Packages may be new: nobody can make them older. */
async function planned(node: UsedNode) {
  const disk = { packagesAfter: '0s', zookeeperSnapshots: 3 }
  const ctx = node.in(fakeContext({ agents: 1, file: { disk } }).ctx)
  const plan = planFreeDisk(ctx, await measureDisks(ctx, { names: ['a1'] }))
  if (!plan) throw new Error('nothing can be deleted')
  const actions = plan.stages.flatMap(({ parts }) =>
    parts.flatMap(part => (part.kind === 'step' && part.action.type === 'free-disk' ? [part.action] : [])),
  )
  return { ctx, plan, actions: new Map(actions.map(action => [action.kind, action])) }
}

function usedNode(): UsedNode {
  const node = new UsedNode()
  onTestFinished(() => node.end())
  return node
}

const namesIn = (action: FreeDisk | undefined) => action?.nodes[0]?.items.map(({ name }) => name).sort()

async function perform(ctx: ClusterContext, action: FreeDisk | undefined): Promise<string> {
  if (!action) throw new Error('there is no such step')
  return freeDiskHandler.perform(action, ctx, stepContext)
}

/** What lies there, by kind. */
function onDisk({ top, places: { dcos, agent, journal, zookeeper } }: UsedNode) {
  const docker = join(top, 'var/lib/simulated-docker')
  return {
    containers: namesOf(join(docker, 'containers')),
    images: namesOf(join(docker, 'images')),
    sandboxes: namesOf(join(agent, 'slaves', runs)),
    packages: namesOf(join(dcos, 'packages')),
    journal: namesOf(join(journal, 'c0ffee')),
    snapshots: namesOf(join(zookeeper, 'snapshot/version-2')),
    logs: namesOf(join(zookeeper, 'transactions/version-2')),
    bins: [...readdirSync(dcos), ...readdirSync(agent)].filter(name => name.includes('dcosctl')),
  }
}
const namesOf = (folder: string) => readdirSync(folder).sort()

const inUse = {
  containers: ['c1', 'c3'],
  images: ['sha256:loaded', 'sha256:used'],
  sandboxes: [containers.running, containers.awaited],
  packages: ['mesos--1', 'mesos--2'],
  journal: ['system.journal'],
  snapshots: ['snapshot.30', 'snapshot.40', 'snapshot.50'],
  logs: ['log.21', 'log.31', 'log.41', 'log.51'],
  bins: [],
}

test('what nothing uses is planned and deleted, also if the script is killed after each deletion; the rest stays', async () => {
  const node = usedNode()
  const { ctx, plan, actions } = await planned(node)
  expect(Object.fromEntries([...actions].map(([kind, action]) => [kind, namesIn(action)]))).toEqual({
    containers: ['c2'],
    images: ['sha256:after-task', 'sha256:unused'],
    sandboxes: [`${runs}/${containers.finished}`],
    packages: ['java--before', 'mesos--before'],
    journal: ['c0ffee/system@c0ffee-1-1.journal'],
    zookeeper: ['snapshot/version-2/snapshot.10', 'snapshot/version-2/snapshot.20', 'transactions/version-2/log.11'],
  })
  expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan)
  expect(formatVerbosePlan(plan)).toContain('a1: 2, 2490 MiB: shop/web:41 shop/web:before, shop/report:7')

  node.killAfterEachDeletion()
  let kills = 0
  for (const action of actions.values()) {
    while (!(await perform(ctx, action).catch(killed))) expect(++kills).toBeLessThan(30)
    expect(await freeDiskHandler.probe(action, ctx, stepContext)).toBe('in-place')
  }

  expect(kills).toBeGreaterThan(10)
  expect(onDisk(node)).toEqual(inUse)
})

function killed(error: unknown): undefined {
  expect(error).toHaveProperty('message', expect.stringMatching(/^a1: (exit 255|.*Killed)/))
}

/** The simulated Docker, with other answers to some calls. */
const answerInDocker = (node: UsedNode, cases: string) =>
  node.program(
    'docker',
    `case $* in ${cases} ;; *) exec ${join(import.meta.dirname, '../../../lab/simulated-docker.sh')} "$@" ;; esac`,
  )

test.each([
  [
    "containerd's store gives a digest to one that was loaded by hand",
    "echo '[[driver-type io.containerd.snapshotter.v1]]'",
  ],
  ['Docker does not say which store it has', 'exit 1'],
])('no image is deleted where %s', async (_, answer) => {
  const node = usedNode()
  answerInDocker(node, `*DriverStatus*) ${answer}`)

  const { actions } = await planned(node)

  expect([actions.has('containers'), actions.has('images')]).toEqual([true, false])
})

test('Docker 1.13, whose `system df` has no --format and a space in each size, is measured', async () => {
  const node = usedNode()
  const cells =
    "TYPE TOTAL ACTIVE SIZE RECLAIMABLE Images 5 2 '16.43 MB' '11.63 MB (70%)' 'Local Volumes' 2 1 '36 B' '0 B (0%)'"
  answerInDocker(node, `'system df') printf '%-20s%-20s%-20s%-20s%s\\n' ${cells} ;; system*) exit 125`)
  const limits = { packages: 0, containers: 86400, journal: 2592000, snapshots: 3 }

  const { stdout } = node.run(measureDisksScript, getMeasureVariables(limits))

  expect(parseNodeDisks(stdout).disks.flatMap(({ uses }) => uses)).toEqual(
    expect.arrayContaining([
      { what: 'Docker images', bytes: 16_430_000 },
      { what: 'Docker volumes', bytes: 36 },
    ]),
  )
})

test('what a stopped container has mounted stays', async () => {
  const node = usedNode()
  const { dcos, agent } = node.places
  const sources = [`${dcos}/packages/java--before`, join(agent, 'slaves', runs, containers.finished)]
  const { ctx, actions } = await planned(node)
  node.write(
    'var/lib/simulated-docker/containers/c5/config.v2.json',
    JSON.stringify(sources.map(Source => ({ Source }))),
  )

  expect(await perform(ctx, actions.get('packages'))).toMatch(/kept: .*java--before/)
  expect(await perform(ctx, actions.get('sandboxes'))).toMatch(/^deleted 0, .*kept: /)
})

test('what is used again or has changed since the plan was made stays, and is named', async () => {
  const node = usedNode()
  const { ctx, actions } = await planned(node)
  const { dcos, agent } = node.places
  node.write('var/lib/simulated-docker/containers/c4', 'mesos-4 sha256:unused running 0001-01-01T00:00:00Z\n')
  node.link(`${dcos}/active/java`, `${dcos}/packages/java--before`)
  node.write(`${dcos}/packages/mesos--before/new`)
  const reader = spawn('sleep', ['600'], { cwd: join(agent, 'slaves', runs, containers.finished), stdio: 'ignore' })
  onTestFinished(() => void reader.kill())

  expect(await perform(ctx, actions.get('images'))).toMatch(/kept: a1 shop.report:7, a1 shop.web:41 shop.web:before$/)
  expect(await perform(ctx, actions.get('packages'))).toMatch(/^deleted 0, .*kept: .*java--before/)
  expect(await perform(ctx, actions.get('sandboxes'))).toMatch(/^deleted 0, .*kept: /)
  expect(onDisk(node).packages).toEqual(['java--before', 'mesos--1', 'mesos--2', 'mesos--before'])
})

test("only containers with Mesos' own names are deleted", async () => {
  const node = usedNode()
  const uuid = '0b0c7e51-8d1f-4c36-a1de-5a2f6c9b3e77'
  const ofMesos = [`mesos-${uuid}.executor`, `mesos-${uuid}-S12.${uuid}`]
  for (const [index, name] of [...ofMesos, 'mesos-exporter', `mesos-${uuid}-copy`].entries())
    node.write(`var/lib/simulated-docker/containers/d${index}`, `${name} sha256:used exited 2020-01-01T00:00:00Z\n`)

  const action = JSON.stringify((await planned(node)).actions.get('containers'))

  for (const name of ofMesos) expect(action).toContain(name)
  expect(action).not.toMatch(/exporter|copy/)
})

test('a sandbox is old when Mesos should have deleted it: after a week, or as the agent is set', async () => {
  const node = usedNode()
  const { agent, agentSettings } = node.places
  node.write(join(agent, 'slaves', runs, containers.finished, 'stdout'), 'Killed', new Date(Date.now() - 86_400_000))
  expect(namesIn((await planned(node)).actions.get('sandboxes'))).toBeUndefined()

  node.write(agentSettings, 'MESOS_GC_DELAY=12hrs\n')
  expect(namesIn((await planned(node)).actions.get('sandboxes'))).toHaveLength(1)
})

test('during a swap of packages none is deleted, but for those that an abandoned run was deleting', async () => {
  const node = usedNode()
  const { dcos } = node.places
  node.write(`${dcos}/install_progress`)
  node.write(`${dcos}/.dcosctl-deleted/mesos--0/bin/program`)

  const { ctx, plan, actions } = await planned(node)
  expect(formatVerbosePlan(plan)).toContain('the rest of an earlier deletion')
  node.write(`${dcos}/.dcosctl-deleted/mesos--00/bin/program`)
  const intruder = spawn('sleep', ['600'], { cwd: `${dcos}/.dcosctl-deleted/mesos--0`, stdio: 'ignore' })
  const isGone = once(intruder, 'exit')
  expect(await perform(ctx, actions.get('packages'))).toMatch(/^deleted 0, .*kept: a1 the rest of an earlier deletion$/)
  expect(readdirSync(`${dcos}/.dcosctl-deleted`)).toEqual(['mesos--0'])
  intruder.kill()
  await isGone
  expect(await perform(ctx, actions.get('packages'))).toContain('deleted 1')
  expect(onDisk(node)).toMatchObject({ bins: [], packages: ['java--before', 'mesos--1', 'mesos--2', 'mesos--before'] })
})

test('everything counts as used if the list of processes is cut off', async () => {
  const node = usedNode()
  const { ctx, actions } = await planned(node)
  node.program('cat', 'case $1 in /proc/*/maps) kill -9 $$ ;; *) exec /bin/cat "$@" ;; esac')

  expect(await perform(ctx, actions.get('packages'))).toMatch(/^deleted 0, .*kept: .*java--before/)
  expect(await perform(ctx, actions.get('sandboxes'))).toMatch(/^deleted 0, .*kept: /)
})

test('no process keeps root from deleting by a lock, or by a name that it mentions', async () => {
  const node = usedNode()
  const { ctx, actions } = await planned(node)
  const { dcos } = node.places
  const env = { PATH: process.env.PATH, SEEN: '/.dcosctl-deleted/x' }
  const holds = 'exec 9<"$1"; flock 9 && echo locked && exec cat'
  const holder = spawn('sh', ['-c', holds, 'sh', `${dcos}/packages`], { env })
  onTestFinished(() => void holder.kill())
  await once(holder.stdout, 'data')

  expect(await perform(ctx, actions.get('packages'))).toMatch(/^deleted 2, /)
})

test("ZooKeeper's user can make root read no more than names", async () => {
  const node = usedNode()
  node.program(
    'stat',
    'case $1 in --printf) head -c 50000000 /dev/zero | tr "\\0" 1 ;; *) exec /usr/bin/stat "$@" ;; esac',
  )

  expect([...(await planned(node)).actions.keys()]).toEqual([
    'containers',
    'images',
    'sandboxes',
    'packages',
    'journal',
  ])
})

test('what nobody has time to measure can be deleted all the same', () => {
  const node = usedNode()
  const variables = getMeasureVariables({ packages: 0, containers: 86400, journal: 2592000, snapshots: 3 })
  const { stdout } = node.run(measureDisksScript, { ...variables, seconds: 0 })

  expect(parseNodeDisks(stdout).itemsByKind.get('packages')).toMatchObject([{ bytes: 0 }, { bytes: 0 }])
})

test('a node can neither spoil the plan for the others, nor fill the list of disks', () => {
  const disks = Array.from({ length: 1000 }, (_, at) => `disk\t10\t0\t/${at}\n`).join('')
  const strange = ['a b\tx\t1', 'x\ta;b\t1', `x\ty\t${'9'.repeat(400)}`, 'x\ty\t-1', 'x\ty\t1\t\u0007']
  const items = ['x\tgood\t1', ...strange].map(item => `item\tpackages\t${item}\n`).join('')

  const seen = parseNodeDisks(`${disks}disk\tx\t1\t/\n${items}end\n`)

  expect(seen.disks.length).toBeLessThan(20)
  expect(seen.itemsByKind.get('packages')).toEqual([{ identity: 'x', name: 'good', bytes: 1 }])
})

test.runIf(process.getuid?.() === 0)('root deletes nothing in a folder that others can write to', async () => {
  const node = usedNode()
  const { ctx, actions } = await planned(node)
  const folder = join(node.places.agent, 'slaves', runs)
  chownSync(folder, 65_534, 0)

  await expect(perform(ctx, actions.get('sandboxes'))).rejects.toThrow(
    `a1: users other than root can write to ${folder}`,
  )
  expect(readdirSync(folder)).toHaveLength(3)
})

test.each([
  ['numbers that are none', `${'9'.repeat(400)} /\n`],
  ['of thousands of disks', Array.from({ length: 100_000 }, (_, at) => `1 /${at}\n`).join('')],
])('a node that tells %s keeps nobody from reading the free space of the others', async (_, stdout) => {
  const { ctx, node } = fakeContext({ agents: 2 })
  const environment = { XDG_STATE_HOME: scratch() }
  const answers = new Map([
    ['a1', '1024 /\n'],
    ['a2', stdout],
  ])
  const host = async (name: string): Promise<Host> => ({
    ...node(name).host,
    run: async (_script, { maxOutputBytes = Number.POSITIVE_INFINITY }) => {
      const said = answers.get(name) ?? ''
      if (said.length > maxOutputBytes) throw new Error(`more than ${maxOutputBytes} bytes`)
      return { exit: 0, stdout: said, stderr: '' }
    },
  })

  await recordFreeSpace({ ...ctx, hosts: { ...ctx.hosts, host } }, ['a1', 'a2'], environment)

  const [kept] = await freeSpaceHistoryFile.read(environment, ctx.file.cluster.name)
  expect(kept?.free).toEqual({ 'a1 /': 1024 ** 2 })
})

test('the free space that is recorded tells how soon a disk is full', async () => {
  const node = usedNode()
  const ctx = node.in(fakeContext({ agents: 1 }).ctx)
  const environment = { XDG_STATE_HOME: scratch() }
  const now = new Date()
  await recordFreeSpace(ctx, ['m1', 'a1'], environment, new Date(now.getTime() - 7_200_000))

  const past = await freeSpaceHistoryFile.read(environment, ctx.file.cluster.name)
  expect(estimateSecondsUntilFull(past, { node: 'a1', mount: '/', free: 1 }, now)).toBeGreaterThan(0)
  expect(estimateSecondsUntilFull(past, { node: 'm1', mount: '/', free: 1 }, now)).toBeUndefined()
})

test('with a mount, only what lies on that disk is planned', () => {
  const lines = [
    'use\t100\t0\t/var/lib/mesos\tsandboxes\t9',
    'use\t100\t90\t/\tlogs\t9',
    'item\tsandboxes\t1\tS1/run\t9',
    'item\tjournal\t2\tc0ffee/system@1.journal\t9',
    'end',
  ]
  const plan = (mount: string) =>
    planFreeDisk(fakeContext().ctx, { nodes: [{ node: 'm1', ...parseNodeDisks(lines.join('\n')) }] }, mount)

  expect(plan('/var/lib/mesos/')?.stages[0]?.parts.map(({ id }) => id)).toEqual(['delete/sandboxes'])
  expect(plan('/')?.stages[0]?.parts.map(({ id }) => id)).toEqual(['delete/journal'])
  const nodes = [
    { node: 'm1', ...parseNodeDisks(lines.join('\n')) },
    { node: 'a2', error: 'refused' },
  ]
  expect(reportTexts(planFreeDisk(fakeContext().ctx, { nodes }) ?? { notes: [] })).toEqual([
    expect.stringMatching(/reached: a2/),
  ])
  expect(() => plan('/srv')).toThrow('only on /var/lib/mesos, /')
})
