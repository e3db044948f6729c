// What every rollout has: hooks, zones, and notifications.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { DcosctlError } from '../../../src/base/errors.ts'
import { invalidateRequestCache } from '../../../src/cluster/discovery/request-cache.ts'
import { collectSupportFiles } from '../../../src/health/support/collect.ts'
import { listRollouts } from '../../../src/plan/estimate.ts'
import { notifyOfRun } from '../../../src/runs/notify/run-notice.ts'
import { runHookHandler } from '../../../src/runs/rollout/hooks.ts'
import { getRolloutStrategy } from '../../../src/runs/rollout/strategy.ts'
import { readSavedPlanForCommand, replanAndCompare, savePlan } from '../../../src/runs/saved-plan.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { stepContextOf } from '../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import { noteTexts } from '../../utils/plan-notes.ts'
import { scratch } from '../../utils/scratch.ts'

// Some health checks bypass SSH, and would go to the real network.
vi.mock('../../../src/health/checklist/select-checks.ts', () => ({
  runHealthChecks: async () => [],
  selectHealthChecks: () => [],
}))
vi.mock('../../../src/health/status/dcos-status.ts', () => ({
  getClusterStatus: () => Promise.reject(new Error('not asked')),
}))

const hooks = { beforeNode: 'balancer leave s3same', afterNode: 'KEY=s3same balancer join' }
const upgrade = { agents: { zoneBy: 'fault-domain' } }
const inRegion = (name: string) => ({ domain: { fault_domain: { region: { name }, zone: { name: 'z' } } } })

function cluster(file = {}): FakeContext {
  const fake = fakeContext({ file, store: createDirectoryStore(scratch()) })
  for (const agent of fake.agents) agent.placement = inRegion(agent.name === 'a2' ? 'west' : 'east')
  for (const name of [...fake.masters, 'a1', 'a2', 'a3'])
    fake.node(name).script = 'echo "Expecting to upgrade DC/OS from 2.1.1 to 2.2.1."\n'
  return fake
}

const planUpgrade = ({ ctx }: FakeContext) =>
  getRolloutStrategy(ctx).planUpgrade(ctx, { scriptUrl: 'http://bootstrap.example/upgrade.sh' })

describe('a hook', () => {
  const run = (beforeNode: string, timeLimit = '1m', { signal } = new AbortController()) =>
    runHookHandler.perform(
      { type: 'run-hook', node: 'm2', hook: 'beforeNode' },
      cluster({ hooks: { beforeNode, timeLimit } }).ctx,
      stepContextOf({ run: 'r1', part: 'hook', mayRepair: false, signal, finished: () => [], planned: () => [] }),
    )

  test('gets the node in variables', async () => {
    const path = join(scratch(), 'said')
    await run(`echo $DCOSCTL_CLUSTER $DCOSCTL_RUN $DCOSCTL_NODE $DCOSCTL_NODE_ADDRESS $DCOSCTL_NODE_ROLE >${path}`)
    expect(readFileSync(path, 'utf8')).toBe('orchard r1 m2 127.0.0.12 master\n')
  })

  test('fails with its exit and its last line', async () => {
    await expect(run('printf "one\\ntwo\\n" >&2; exit 3')).rejects.toThrow('exit 3. Its last output: two')
  })

  test('is ended at its time limit, and when the run lets go', async () => {
    await expect(run('sleep 20', '1s')).rejects.toThrow('was ended after 1s')
    const controller = new AbortController()
    const running = run('sleep 20', '1m', controller)
    controller.abort()
    await expect(running).rejects.toThrow('SIGKILL')
  })

  test('that may not be ended, as below sudo, fails at its time limit all the same', async () => {
    const kill = vi.spyOn(process, 'kill').mockImplementation(() => {
      throw new Error('kill EPERM')
    })
    onTestFinished(() => kill.mockRestore())
    await expect(run('sleep 3', '0.1s')).rejects.toThrow('still runs')
  })

  test('needs some time', () => {
    expect(() => cluster({ hooks: { ...hooks, timeLimit: '0s' } })).toThrow('must be more than 0s')
  })

  test.each([
    ['/opt/lb', '/opt/lb'],
    ['KEY=s3same /opt/lb out', '/opt/lb …'],
    ['sudo -n -u ops env A="s3 same" B=\'s3 same\' C=s3\\ same D=$E /opt/lb', '/opt/lb'],
    ['sudo -p s3same /opt/lb', 'sudo …'],
    ['KEY=$(echo s3same x) /opt/lb', 'KEY= …'],
    ['KEY="$(echo "a s3same x")" /opt/lb', 'KEY= …'],
  ])('%s is shown as %s', async (beforeNode, shown) => {
    const notes = noteTexts(await planUpgrade(cluster({ hooks: { beforeNode } })))
    expect(notes.join()).toContain(`\`${shown}\``)
  })

  test('takes a time limit with a fraction', async () => {
    await expect(run('true', '1.1h')).resolves.toContain('exit 0')
  })

  test('stands around each node, after a check of the others', async () => {
    const lanes = listRollouts(await planUpgrade(cluster({ hooks }))).flatMap(({ lanes }) => lanes)
    expect(lanes).toHaveLength(6)
    for (const { parts } of lanes)
      expect([parts[0], parts[1], parts[2], parts.at(-1)]).toMatchObject([
        { kind: 'gate' },
        { check: { type: 'still-healthy' } },
        { action: { hook: 'beforeNode' } },
        { action: { hook: 'afterNode' } },
      ])
  })

  test('has its arguments neither in the plan nor in the archive for support', async () => {
    const fake = cluster({ hooks })
    const files = await collectSupportFiles(fake.ctx, { since: new Date(0), until: new Date(1) }, [])
    expect(files.find(({ name }) => name === 'cluster-file.json')?.text).toContain('orchard')
    expect(JSON.stringify([files, await planUpgrade(fake)])).not.toContain('s3same')
  })
})

describe('fault domains', () => {
  test('order the agents, and not the masters', async () => {
    const [masters, agents] = listRollouts(await planUpgrade(cluster({ upgrade })))
    expect(masters?.zones).toBeUndefined()
    expect(agents?.zones?.map(({ name }) => name)).toEqual(['east/z', 'west/z'])
    expect(agents?.lanes.map(({ node }) => node)).toEqual(['a1', 'a3', 'a2'])
  })

  test('are known for an agent that a new leader waits for', async () => {
    const { ctx, agent } = cluster({ upgrade })
    Object.assign(agent('a2'), { awaited: true, active: false })
    const plan = await getRolloutStrategy(ctx).planRestart(ctx, { names: ['a2'], reason: 'test' })
    expect(listRollouts(plan)[0]?.zones).toContainEqual({ name: 'west/z', nodes: ['a2'] })
  })

  test('must be there for each agent', async () => {
    const fake = cluster({ upgrade })
    fake.agent('a3').placement = {}
    await expect(planUpgrade(fake)).rejects.toThrow('no fault domain for a3')
  })
})

test('a saved plan runs only with the zones and hooks that it shows', async () => {
  const fake = cluster({ hooks, upgrade })
  const plan = await planUpgrade(fake)
  const path = join(scratch(), 'plan.json')
  await savePlan(path, plan)
  const saved = await readSavedPlanForCommand(path, 'upgrade', [])

  expect((await replanAndCompare(fake.ctx, saved)).stages).toEqual(plan.stages)
  await expect(replanAndCompare({ ...fake.ctx, file: cluster({ upgrade }).ctx.file }, saved)).rejects.toThrow(
    'no longer fits',
  )
  // The order of the agents stays the same.
  fake.agent('a3').placement = inRegion('north')
  invalidateRequestCache(fake.ctx)
  await expect(replanAndCompare(fake.ctx, saved)).rejects.toThrow('no longer fits')
})

test('the webhook hears of the pause and the end of a rollout, if it asks for them', async () => {
  const messages: unknown[] = []
  const server = createServer(async (request, response) => {
    messages.push(await json(request))
    response.end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const fileWith = (...on: string[]) => cluster({ notify: { webhook: { url, on } } }).ctx.file
  const plan = await planUpgrade(cluster())
  const ended = { run: 'r1', plan, status: 'finished', error: undefined } as const
  const paused = {
    ...ended,
    status: 'paused',
    error: new DcosctlError('PAUSED_WINDOW', { what: '<!channel>', next: ['resume'] }),
  } as const

  for (const file of [fileWith('failure', 'success'), fileWith('run-paused'), fileWith('run-ended')])
    for (const notice of [ended, paused, { ...ended, plan: { ...plan, stages: [] } }]) await notifyOfRun(file, notice)

  expect(messages).toMatchObject([
    { event: 'run-paused', run: 'r1', exit: 25, next: ['resume'], text: expect.not.stringContaining('<!channel>') },
    { event: 'run-ended', status: 'finished', exit: 0 },
  ])
})
