// Two versions of an app behind Marathon-LB: whatever happens on the way, one whole version is left, and nobody is cut off.
// @module-tag slow
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, describe, expect, test } from 'vitest'
import { createOverrideGateEvent } from '../../../../../src/engine/operator-decisions.ts'
import { type AppsApplyFlags, planAppsApply } from '../../../../../src/operations/apps/apply.ts'
import { planAppRollback } from '../../../../../src/operations/apps/rollback.ts'
import { getRunError } from '../../../../../src/runs/reports/explain-outcome.ts'
import type { JsonObject } from '../../../../lab/services/json.ts'
import { noteTexts } from '../../../../utils/plan-notes.ts'
import { scratch } from '../../../../utils/scratch.ts'
import { BalancedCluster, Machine, web } from './balanced-cluster.ts'

let file = ''
beforeEach(() => deliver({ cmd: 'serve 2' }))

async function deliver(more: JsonObject): Promise<void> {
  file = join(scratch(), 'web.json')
  await writeFile(file, JSON.stringify(web(more)))
}

const planFor = (cluster: BalancedCluster, flags: AppsApplyFlags = { strategy: 'blue-green' }) =>
  planAppsApply(cluster.ctx, [file], flags)

const oldAlone = { '/shop/web': 'serve 1 x3' }
const newAlone = { '/shop/web': 'serve 2 x3' }

/** Where a run can be killed: all points, and those right after an effect. */
async function uninterrupted() {
  const machine = new Machine(new BalancedCluster())
  expect(await machine.run(await planFor(machine.cluster))).toEqual({ run: 'finished' })
  return machine
}

test('blue-green ends in the new version under the same id, and stops no instance that gets traffic', async () => {
  const { cluster } = await uninterrupted()

  expect(cluster.running).toEqual(newAlone)
  expect(cluster.cutOff).toEqual([])
  expect(cluster.fewest).toBe(3)
  expect(noteTexts(await planFor(cluster))[0]).toBe('There is nothing to do.')
})

test('killed anywhere and resumed, it ends the same', async () => {
  const { points } = await uninterrupted()
  expect(points).toBeGreaterThan(15)

  // After the last point the run has ended.
  for (let at = 1; at < points; at++) {
    const machine = new Machine(new BalancedCluster())
    const { cluster } = machine
    const plan = await planFor(cluster)

    expect(await machine.run(plan, at)).toBe('killed')
    expect(await machine.run(plan), `killed at ${at}`).toEqual({ run: 'finished' })

    expect([cluster.running, cluster.cutOff, cluster.fewest], `killed at ${at}`).toEqual([newAlone, [], 3])
  }
})

test('killed after any effect, the way back leads to the old version alone, with all its instances in service', async () => {
  const { effects } = await uninterrupted()
  expect(effects).toHaveLength(4)

  for (const at of effects.slice(0, -1)) {
    const { cluster } = await killedAt(at)
    await expect(planFor(cluster)).rejects.toThrow('The last deployment of /shop/web is not finished')

    expect(await new Machine(cluster).run(await planAppRollback(cluster.ctx, '/shop/web'))).toEqual({ run: 'finished' })

    expect([cluster.running, cluster.fewest], `killed at ${at}`).toEqual([oldAlone, 3])
  }
  const { cluster } = await killedAt(effects.at(-1) ?? 0)
  await expect(planAppRollback(cluster.ctx, '/shop/web')).rejects.toThrow('has no unfinished deployment')
  expect(cluster.running).toEqual(newAlone)
})

test('the way back cancels a deployment that was left alone', async () => {
  const { effects } = await uninterrupted()
  const { cluster } = await killedAt(effects[2] ?? 0)
  cluster.marathon.deployments.push({ id: 'stuck', of: '/shop/web', left: 6 })

  await new Machine(cluster).run(await planAppRollback(cluster.ctx, '/shop/web'))

  const [cancelled, returned] = cluster.marathon.changes.slice(3)
  expect([cancelled, returned]).toEqual(['DELETE /v2/deployments/stuck', 'PUT /v2/apps/shop/web'])
  expect(cluster.running).toEqual(oldAlone)
})

async function killedAt(at: number): Promise<Machine> {
  const machine = new Machine(new BalancedCluster())
  expect(await machine.run(await planFor(machine.cluster), at)).toBe('killed')
  return machine
}

describe('a canary', () => {
  const part = 'apps/shop/web/decision'

  async function canary() {
    const machine = new Machine(new BalancedCluster())
    const outcome = await machine.run(await planFor(machine.cluster, { strategy: 'canary', canary: '34%' }))
    if (outcome === 'killed') throw new Error('nobody killed it')
    expect(outcome).toMatchObject({ run: 'paused', stop: { part, why: 'gate' } })
    return { machine, outcome, cluster: machine.cluster, state: machine.state }
  }

  test('gets its share of the traffic, and waits for the operator', async () => {
    const { cluster, outcome, state } = await canary()

    expect(cluster.running).toEqual({ ...oldAlone, '/shop/web-next': 'serve 2 x1' })
    const served = cluster.servers.filter(({ status }) => status === 'UP').map(({ app }) => app)
    expect(served.toSorted()).toEqual(['/shop/web', '/shop/web', '/shop/web-next'])
    expect(getRunError({ run: 'r1', outcome, state })?.next).toEqual([
      `let the new version replace the old one:  dcosctl run resume --override ${part} --reason '…'`,
      "or return to the old one:  dcosctl run abandon --reason '…' && dcosctl apps rollback /shop/web",
    ])
  })

  test('replaces the old version once the operator agrees, who is not asked again after a crash', async () => {
    const agreed = async () => {
      const { machine } = await canary()
      machine.disk.push(createOverrideGateEvent(machine.state, part, 'ann', 'no errors in an hour'))
      return machine
    }
    const [whole, killed] = [await agreed(), await agreed()]

    expect(await whole.resume()).toEqual({ run: 'finished' })
    expect(await killed.resume(whole.effects[0])).toBe('killed')
    expect(await killed.resume()).toEqual({ run: 'finished' })

    for (const { cluster } of [whole, killed]) expect([cluster.running, cluster.cutOff]).toEqual([newAlone, []])
  })

  test('is gone after the way back, and the old version was never touched', async () => {
    const { cluster } = await canary()
    const before = cluster.marathon.apps.get('/shop/web')

    await new Machine(cluster).run(await planAppRollback(cluster.ctx, '/shop/web'))

    expect(cluster.running).toEqual(oldAlone)
    expect(cluster.marathon.apps.get('/shop/web')).toEqual(before)
  })

  test('that would get all traffic is refused, and so is one that is no number', async () => {
    const plan = (amount: string) => planFor(new BalancedCluster(), { strategy: 'canary', canary: amount })

    await expect(plan('3')).rejects.toThrow('a canary of 3 would get all traffic: 3 run now')
    await expect(plan('many')).rejects.toThrow('neither a number of instances nor a share')
    await expect(planFor(new BalancedCluster(), { canary: '1' })).rejects.toThrow('--canary needs --strategy canary')
  })
})

describe('the old version is not stopped', () => {
  const stopped = { run: 'paused', stop: { part: 'apps/shop/web/moved' } }

  test('while it has connections that Marathon-LB counts', async () => {
    const machine = new Machine(new BalancedCluster())
    for (const { name } of machine.cluster.servers) machine.cluster.connections.set(name, 1)

    const outcome = await machine.run(await planFor(machine.cluster))

    expect(outcome).toMatchObject({ stop: { reason: expect.stringContaining('has 3 connections to /shop/web') } })
    expect(outcome).toMatchObject(stopped)
    expect(machine.cluster.running).toMatchObject(oldAlone)
  })

  test('while an earlier HAProxy still has connections, which are in no statistics', async () => {
    const machine = new Machine(new BalancedCluster())
    machine.cluster.processes = '30 12 7'

    const outcome = await machine.run(await planFor(machine.cluster))

    expect(outcome).toMatchObject({ stop: { reason: expect.stringContaining('from before its last change') } })
    expect(outcome).toMatchObject(stopped)
  })
})

const labels = web().labels
const without = (name: keyof typeof labels) => ({ labels: { ...labels, [name]: undefined } })
test.each<[why: string, changed: Readonly<Record<string, unknown>>]>([
  ['it has no label HAPROXY_GROUP', without('HAPROXY_GROUP')],
  ['need the same label HAPROXY_DEPLOYMENT_GROUP', without('HAPROXY_DEPLOYMENT_GROUP')],
  ['belongs to zdd.py', { labels: { ...labels, HAPROXY_DEPLOYMENT_NEW_INSTANCES: '0' } }],
  ['forbids a second instance', { labels: { ...labels, MARATHON_SINGLE_INSTANCE_APP: 'true' } }],
  ['without a health check', { healthChecks: [] }],
  ['persistent volumes', { container: { volumes: [{ containerPath: 'data', persistent: { size: 9 } }] } }],
  ['their own IP addresses', { networks: [{ mode: 'container', name: 'dcos' }] }],
  ['a fixed port on the agent', { requirePorts: true }],
  ['fewer instances (2) than run now (3)', { instances: 2 }],
])('an app is refused with the reason: %s', async (why, changed) => {
  file = join(scratch(), 'web.json')
  await writeFile(file, JSON.stringify({ ...web({ cmd: 'serve 2' }), ...changed }))

  await expect(planFor(new BalancedCluster())).rejects.toThrow(why)
})

test('what replaces no running task is deployed as always', async () => {
  await deliver({ instances: 5 })
  const cluster = new BalancedCluster()

  await new Machine(cluster).run(await planFor(cluster))

  expect(cluster.running).toEqual({ '/shop/web': 'serve 1 x5' })
  expect(cluster.marathon.changes).toHaveLength(1)
})
