// What a plan and its report say about the persistent volumes of deleted apps and forgotten agents.

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { OperationError } from '../../../../src/base/errors.ts'
import { fetchVolumes, readLiveSchedulerZnodes } from '../../../../src/cluster/discovery/mesos/volumes.ts'
import { planAppsApply } from '../../../../src/operations/apps/apply.ts'
import { planCancelDeployment } from '../../../../src/operations/apps/cancel-deployment.ts'
import { findBlueGreenObstacle } from '../../../../src/operations/apps/deploy/side-by-side.ts'
import { planAppRollback } from '../../../../src/operations/apps/rollback.ts'
import { planForgetAgent } from '../../../../src/operations/nodes/plan-forget.ts'
import { planMarathonRestore } from '../../../../src/operations/restore/plan-marathon.ts'
import { applyConsent } from '../../../../src/plan/consent.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { listDeviations } from '../../../../src/plan/expected-plan.ts'
import { volumesLoss } from '../../../../src/plan/losses.ts'
import { formatPlanSummary } from '../../../../src/plan/summary.ts'
import { accepting } from '../../../utils/consent.ts'
import { fakeMarathon, withServices } from '../../../utils/fake-apps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { noteTexts, reportTexts } from '../../../utils/plan-notes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { backupWith } from '../restore/restore-backup.ts'
import { web } from './side-by-side/balanced-cluster.ts'

vi.mock('../../../../src/cluster/discovery/mesos/volumes.ts', { spy: true })

beforeEach(() => {
  vi.resetAllMocks()
  vi.stubEnv('XDG_STATE_HOME', scratch())
})
afterEach(() => void vi.unstubAllEnvs())

const marathonId = '68f22737-0001'
const container = { type: 'MESOS', volumes: [{ containerPath: 'data', mode: 'RW', persistent: { size: 9 } }] }
const plain = (id: string) => ({ id, cmd: 'serve', instances: 1 })
const resident = (id: string) => ({ ...plain(id), container })

const disk = (id: string, labels: Record<string, string> = { marathon_framework_id: marathonId }) => ({
  name: 'disk',
  role: 'shop',
  scalar: { value: 9 },
  reservations: [
    {
      type: 'DYNAMIC',
      role: 'shop',
      labels: { labels: Object.entries(labels).map(([key, value]) => ({ key, value })) },
    },
  ],
  disk: { persistence: { id } },
})

/** /shop/db is suspended, and has a volume on a1. /shop/kept has one on a2. */
function cluster(more: Parameters<typeof fakeContext>[0] = {}) {
  const fake = fakeContext({ file: { zookeeper: { sessionTimeout: '0.2s' } }, ...more })
  const marathon = fakeMarathon([plain('/shop/web'), resident('/shop/kept'), { ...resident('/shop/db'), instances: 0 }])
  fake.agent('a1').reserved = [disk('shop_db#data#1')]
  fake.agent('a2').reserved = [disk('shop_kept#data#2')]
  const deployments: object[] = []
  const info = { version: '1.11.24', leader: '127.0.0.11:8080', frameworkId: marathonId, marathon_config: {} }
  const answers: Record<string, unknown> = { '/v2/info': info, '/v2/deployments': deployments }
  const ctx = withServices(fake.ctx, {
    8080: {
      answer: request =>
        request.path in answers
          ? { status: 200, headers: {}, body: Buffer.from(JSON.stringify(answers[request.path])) }
          : marathon.answer(request),
    },
  })
  const file = join(scratch(), 'apps.json')
  async function prune(apps: readonly object[] = [plain('/shop/web'), resident('/shop/kept')]) {
    await writeFile(file, JSON.stringify(apps))
    return planAppsApply(ctx, [file], { prune: '/shop' })
  }
  return { fake, marathon, deployments, ctx, prune }
}

/** The loss that needs `lose-volumes`, or that `agent forget` only names. */
const lossOf = (plan: DcosPlan) =>
  plan.runbook === 'forget-agent'
    ? plan.notes.flatMap(({ losses = [] }) => losses).find(({ what }) => what === volumesLoss)
    : applyConsent(plan, { accept: ['lose-volumes'], reason: 'gone' }, 'ann').accepted[0]?.losses?.[0]
const lostIds = (plan: DcosPlan) => lossOf(plan)?.items
const deleting = 'Deleting an app destroys its persistent volumes, with their data:'

describe('a scheduler of the SDK', () => {
  const scheduler = (env: object) => ({ ...plain('/kafka'), labels: { DCOS_COMMONS_API_VERSION: 'v1' }, env })
  const broker = (number: number, root = '/dcos-service-kafka') => ({
    ...{ path: '', root, owner: `kafka-${number}-broker` },
    volumes: [`${root}-${number}`],
  })
  async function change(from: object, to: object) {
    const ctx = withServices(fakeContext().ctx, { 8080: fakeMarathon([scheduler(from)]) })
    const file = join(scratch(), 'kafka.json')
    await writeFile(file, JSON.stringify(scheduler(to)))
    return planAppsApply(ctx, [file], {})
  }
  beforeEach(() => {
    const znodes = [broker(0), broker(1), broker(2), broker(2, '/dcos-service-other')]
    vi.mocked(readLiveSchedulerZnodes).mockResolvedValue(znodes)
  })

  test.each(['BROKER_COUNT', 'NODES'])('with a lower %s loses the volumes of its last pods', async name => {
    const plan = await change({ [name]: '3' }, { [name]: '2' })

    await expect(accepting(plan)).rejects.toThrow(/from 3 to 2.*kafka-2-broker/s)
    expect(lostIds(plan)).toEqual(['/dcos-service-kafka-2'])
  })

  test.each([
    ['BROKER_COUNT', '3', '4'],
    ['BROKER_CPUS', '3', '2'],
    ['RETRY_COUNT', '20', '10'],
  ])('loses nothing if %s goes from %s to %s', async (name, from, to) => {
    expect(lossOf(await change({ [name]: from }, { [name]: to }))).toBeUndefined()
  })

  test('may lose some if its znodes cannot be read', async () => {
    vi.mocked(readLiveSchedulerZnodes).mockRejectedValue(new OperationError('no server answers'))

    expect(lossOf(await change({ NODES: '3' }, { NODES: '2' }))).toMatchObject({ isUnknown: true })
  })
})

describe('a deleted app', () => {
  test('has its volumes named under "Lost" and in the report, also without instances', async () => {
    const plan = await cluster().prune()

    expect(formatPlanSummary(plan).slice(-6).join('\n')).toMatchInlineSnapshot(`
      "Lost      Deleting an app destroys its persistent volumes, with their data:
                - /shop/db on a1: WORK_DIR/volumes/roles/shop/shop_db#data#1
                Will delete, with all tasks: /shop/db (0 instances).
      Changes   Instances: 2 now, 2 afterwards.
      Way back  None for the volumes: no backup has their data.
      "
    `)
    expect(reportTexts(plan)).toEqual([deleting, '- /shop/db on a1: WORK_DIR/volumes/roles/shop/shop_db#data#1'])
  })

  test('is refused until the loss of its volumes is accepted', async () => {
    await expect(accepting(cluster().prune())).rejects.toThrow('/shop/db on a1')
  })

  test('by a mirror, as is a pod, has no way back for its data', async () => {
    const apps = [plain('/shop/web'), resident('/shop/kept')]
    const { store, manifest } = await backupWith({ 'marathon/groups.json': { id: '/', apps, groups: [], pods: [] } })
    const { fake, marathon, ctx } = cluster({ store })
    marathon.pods.set('/old/pod', { id: '/old/pod', containers: [], volumes: [{ name: 'v', persistent: { size: 9 } }] })
    fake.agent('a3').reserved = [disk('old_pod#v#3')]
    const unset = { at: undefined, into: undefined, node: undefined, identity: undefined }
    const restore = (how: 'mirror' | 'overwrite') =>
      planMarathonRestore(ctx, manifest, { ...unset, scope: { kind: 'marathon', group: '/' }, how, accepted: [] })

    const plan = await restore('mirror')

    expect(lostIds(plan)).toEqual(['shop_db#data#1', 'old_pod#v#3'])
    expect(formatPlanSummary(plan)).toContain('Way back  None for the volumes: no backup has their data.')
    expect(lossOf(await restore('overwrite'))).toBeUndefined()
  })

  test('by the rollback of a blue-green deployment', async () => {
    const { fake, marathon, ctx } = cluster()
    const labels = { DCOSCTL_REPLACES: marathon.apps.get('/shop/web')?.version }
    marathon.apps.set('/shop/web-next', { ...resident('/shop/web-next'), labels })
    fake.agent('a3').reserved = [disk('shop_web-next#data#3')]

    expect(lostIds(await planAppRollback(ctx, '/shop/web'))).toEqual(['shop_web-next#data#3'])
  })

  test('by `apps cancel` is only one that the deployment has created', async () => {
    const { deployments, ctx } = cluster()
    const steps = [
      { actions: [{ action: 'StartApplication', app: '/shop/db' }] },
      { actions: [{ action: 'RestartApplication', app: '/shop/kept' }] },
    ]
    deployments.push({ id: 'd1', affectedApps: ['/shop/db', '/shop/kept'], steps })

    expect(lostIds(await planCancelDeployment(ctx, 'd1', false))).toEqual(['shop_db#data#1'])
    expect(lossOf(await planCancelDeployment(ctx, 'd1', true))).toBeUndefined()
  })

  test("without a volume, such as an SDK service's scheduler, causes no sentence and no request", async () => {
    const { fake, prune } = cluster()
    fake.agent('a3').reserved = [disk('broker-0', { resource_id: 'r0' })]

    const plan = await prune([resident('/shop/db'), resident('/shop/kept')])

    expect(noteTexts(plan).join()).toContain('Will delete, with all tasks: /shop/web')
    expect([lossOf(plan), reportTexts(plan)]).toEqual([undefined, []])
    expect(fetchVolumes).not.toHaveBeenCalled()
  })

  test('does not take the volume of its namesake in another Marathon', async () => {
    const { fake, prune } = cluster()
    fake.agent('a3').reserved = [disk('shop_db#data#9', { marathon_framework_id: 'other' })]

    expect(lostIds(await prune())).toEqual(['shop_db#data#1'])
  })

  test('may have more volumes on an agent that is unreachable', async () => {
    const { fake, prune } = cluster()
    fake.lost.push({ id: 'S9', since: '2026-11-20T02:11:00.000Z' })

    const plan = await prune()

    expect(reportTexts(plan).slice(1)).toEqual([
      expect.stringContaining('shop_db#data#1'),
      "- Those of /shop/db could not all be listed: Mesos can't reach S9.",
    ])
    expect(lossOf(plan)).toMatchObject({ isUnknown: true })
  })

  test('loses its volumes also while no master leads Mesos', async () => {
    const { fake, prune } = cluster()
    fake.node('m1').mesos = 'standby'

    const plan = await prune()

    expect(reportTexts(plan)).toEqual([
      deleting,
      expect.stringMatching(/^- Those of \/shop\/db could not all be listed/),
    ])
    expect(lossOf(plan)).toMatchObject({ isUnknown: true })
  })

  test('with a newer volume than in the approved plan deviates from it', async () => {
    const { fake, prune } = cluster()
    const approved = await accepting(prune(), 'lose-volumes')
    fake.agent('a1').reserved = [disk('shop_db#data#7')]

    expect(listDeviations(approved, await accepting(prune(), 'lose-volumes'))).toEqual([
      '--accept lose-volumes: the plan lacks shop_db#data#7',
    ])
  })
})

describe('a forgotten agent', () => {
  const forgetting =
    'Forgetting an agent gives up its persistent volumes, whose files stay on its disk. Their apps start again with EMPTY ones:'
  const instance = (agentId: string, owner: string, volume: string) => ({
    path: `/marathon/state/instance/0/${volume}`,
    root: '/marathon',
    owner,
    agentId,
    volumes: [volume],
  })
  function forgetUnreachable() {
    const { fake, ctx } = cluster()
    fake.lost.push({ id: 'S9', since: '2026-11-20T02:11:00.000Z' })
    return planForgetAgent(ctx, 'S9', {})
  }

  test('that Mesos still lists has the volumes of all frameworks named', async () => {
    const { fake, ctx } = cluster()
    Object.assign(fake.agent('a1'), { active: false, reserved: [disk('shop_db#data#1'), disk('theirs', {})] })
    fake.node('a1').reachable = false
    // Only then does the fake's registry list the agents of the test.
    fake.gone.push('another')

    const plan = await planForgetAgent(ctx, fake.agent('a1').id, {})

    expect(reportTexts(plan)).toEqual([forgetting, '- /shop/db on a1: shop_db#data#1', '- the role shop on a1: theirs'])
    expect(lostIds(await accepting(plan, 'agent-may-return'))).toEqual(['shop_db#data#1', 'theirs'])
  })

  test('that is unreachable has those named that the schedulers remember there', async () => {
    const znodes = [instance('S9', '/shop/db', 'shop_db#data#9'), instance('S1', '/shop/kept', 'shop_kept#data#2')]
    vi.mocked(readLiveSchedulerZnodes).mockResolvedValue(znodes)

    expect(reportTexts(await forgetUnreachable())).toEqual([forgetting, '- /shop/db on S9: shop_db#data#9'])
  })

  test('without volumes causes no sentence', async () => {
    vi.mocked(readLiveSchedulerZnodes).mockResolvedValue([])

    expect(noteTexts(await forgetUnreachable()).join()).not.toContain('volume')
  })

  test('may have some while ZooKeeper does not answer', async () => {
    vi.mocked(readLiveSchedulerZnodes).mockRejectedValue(new OperationError('no server answers'))

    const plan = await forgetUnreachable()

    expect(reportTexts(plan)).toEqual([forgetting, '- Those of S9 could not all be listed: no server answers'])
    expect(lossOf(plan)).toMatchObject({ isUnknown: true })
  })
})

test('blue-green refuses an app that has a volume now, though its file has none', () => {
  const app = (more = {}) => ({ kind: 'app', id: '/shop/web', dependsOn: [], definition: web(more) }) as const

  expect(findBlueGreenObstacle(app(), app(), [])).toBeUndefined()
  expect(findBlueGreenObstacle(app(), app({ container }), [])).toBe('its persistent volumes stay with the old version')
})
