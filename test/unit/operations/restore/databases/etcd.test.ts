// A restore of a real etcd on loopback: the plan's own steps run on masters that are folders.
// @module-tag heavy
import { existsSync, readFileSync, statSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import { etcdRestoredCheck } from '../../../../../src/operations/restore/etcd/etcd-restored-gate.ts'
import { getEtcdRequiredKib, planEtcdRestore } from '../../../../../src/operations/restore/etcd/plan-etcd.ts'
import { stageEtcdImageHandler } from '../../../../../src/operations/restore/etcd/stage-etcd-data.ts'
import { runOnEachMaster, runSwapScript } from '../../../../../src/operations/restore/swap/masters.ts'
import { swapDataScript } from '../../../../../src/operations/restore/swap/scripts.ts'
import { startAfterSwapHandler } from '../../../../../src/operations/restore/swap/start-after-swap.ts'
import { stopForSwapHandler } from '../../../../../src/operations/restore/swap/stop-for-swap.ts'
import { swapDataHandler } from '../../../../../src/operations/restore/swap/swap-data.ts'
import { getSwapDataFolder, getSwapStateFolder } from '../../../../../src/operations/restore/swap/swap-targets.ts'
import type { DcosPlan } from '../../../../../src/plan/dcos-plan.ts'
import { etcdMissing } from '../../../../lab/etcd-programs.ts'
import { gateContextOf } from '../../../../utils/contexts.ts'
import { unless } from '../../../../utils/needs.ts'
import { noteTexts } from '../../../../utils/plan-notes.ts'
import { contextOf } from '../swap/swap-masters.ts'
import { archiveOf, etcdMasters, etcdRoot } from './etcd-masters.ts'
import { optionsFor } from './folder-masters.ts'

const step = contextOf(1)
const beside = getSwapDataFolder('etcd', step.run)

function stepsOf(ctx: ClusterContext, { stages }: DcosPlan) {
  const lay = stages.flatMap(({ parts }) => parts).find(part => part.kind === 'step')?.action
  if (lay?.type !== 'stage-etcd-image') throw new Error('The plan stages nothing.')
  const swap = { what: 'etcd', masters: lay.masters, backAfter: 60 } as const
  const steps = {
    lay,
    stage: () => stageEtcdImageHandler.perform(lay, ctx, step),
    stop: () => stopForSwapHandler.perform({ type: 'stop-for-swap', ...swap }, ctx, { ...step, finished: () => [lay] }),
    swap: () => swapDataHandler.perform({ type: 'swap-data', ...swap }, ctx, step),
    start: () => startAfterSwapHandler.perform({ type: 'start-after-swap', ...swap }, ctx, step),
    check: () =>
      etcdRestoredCheck(
        { type: 'etcd-restored', masters: lay.masters },
        ctx,
        gateContextOf({
          signal: step.signal,
          run: {
            run: step.run,
            dropped: new Set(),
            held: new Set(),
          },
        }),
      ),
    async all() {
      for (const each of [steps.stage, steps.stop, steps.swap, steps.start]) await each()
    },
  }
  return steps
}

/** Since the backup, one key was deleted, one changed and one added. */
async function changedSinceBackup(count: number) {
  const cluster = etcdMasters(count)
  await cluster.start()
  for (const key of ['/same', '/deleted', '/changed']) cluster.etcdctl('m1', ['put', key, 'old-secret'])
  const snapshot = cluster.snapshot()
  const backup = await cluster.backUp('etcd', await archiveOf(snapshot))
  cluster.etcdctl('m1', ['del', '/deleted'])
  for (const key of ['/changed', '/new']) cluster.etcdctl('m1', ['put', key, 'new-secret'])
  const plan = () => planEtcdRestore(cluster.ctx, backup, optionsFor('etcd'))
  const keys = (node: string) => cluster.etcdctl(node, ['get', '', '--from-key']).trim().replaceAll('\n', ' ')
  return { ...cluster, snapshot, plan, keys }
}
const asInBackup = '/changed old-secret /deleted old-secret /same old-secret'

describe('a restore of etcd', unless(etcdMissing()), () => {
  test('shows what changes, and brings the keys back on every member although there is no quorum', async () => {
    const cluster = await changedSinceBackup(3)
    await cluster.untilHealthy()
    for (const node of ['m1', 'm2']) await cluster.master(node).sh('systemctl stop dcos-etcd')

    const plan = await cluster.plan()
    const steps = stepsOf(cluster.ctx, plan)
    expect(await steps.check()).toMatchObject({
      passed: false,
      observed: expect.stringContaining('lacks the restored data'),
    })
    await steps.all()
    await cluster.untilHealthy()

    expect(noteTexts(plan).slice(0, 5)).toEqual([
      expect.stringContaining('3 keys at revision 4.'),
      'etcd now has 3 keys at revision 7.',
      'Added: 1 key (/deleted).',
      'Lost: 1 key (/new).',
      'Changed back: 1 key (/changed).',
    ])
    expect(JSON.stringify(plan)).not.toContain('secret')
    expect(steps.lay.room).toBe(getEtcdRequiredKib(cluster.snapshot.length))
    expect(await steps.check()).toMatchObject({ passed: true })
    for (const { name, path } of cluster.all) {
      expect(cluster.keys(name)).toBe(asInBackup)
      expect(readFileSync(path(`${beside}/old/default.etcd/member/snap/db`)).length).toBeGreaterThan(0)
      expect(existsSync(path(`${beside}/snapshot.db`))).toBe(false)
      expect(statSync(path(`${etcdRoot}/default.etcd`)).mode & 0o077).toBe(0)
    }

    // Clients go on writing and compacting, and the check still passes.
    cluster.etcdctl('m1', ['del', '/same'])
    expect(await steps.check()).toMatchObject({ passed: true })
    cluster.etcdctl('m1', ['compact', '5'])
    expect(await steps.check()).toMatchObject({ passed: true })

    // A member that is alone answers, but is not healthy.
    for (const node of ['m1', 'm2']) await cluster.master(node).sh('systemctl stop dcos-etcd')
    expect((await steps.check()).observed).toMatch(/m3 can't be checked|can't be checked[^;]*\(likewise (m2, )?m3\)/)
  })

  test("works from a member's own file, on masters where etcd has never run", async () => {
    const survivor = await changedSinceBackup(1)
    survivor.etcdctl('m1', ['defrag']) // This commits the last writes to the file.
    const file = readFileSync(survivor.master('m1').path(`${etcdRoot}/default.etcd/member/snap/db`))
    const fresh = etcdMasters(3)

    const plan = await planEtcdRestore(fresh.ctx, await fresh.backUp('etcd', await archiveOf(file)), optionsFor('etcd'))
    const steps = stepsOf(fresh.ctx, plan)
    await steps.all()
    await fresh.untilHealthy()

    expect(noteTexts(plan)[1]).toMatch(/^The current etcd can't be read/)
    expect(fresh.etcdctl('m3', ['get', '/new', '--print-value-only'])).toBe('new-secret\n')
    expect(await steps.check()).toMatchObject({ passed: true })
  })

  test('that is cut off before its mark puts the old data back, even if etcd then does not come up', async () => {
    const cluster = await changedSinceBackup(1)
    const m1 = cluster.master('m1')
    const steps = stepsOf(cluster.ctx, await cluster.plan())
    await steps.stage()
    await steps.stop()
    await runOnEachMaster(['m1'], node =>
      runSwapScript(cluster.ctx, node, 'etcd', step, swapDataScript, { newEpoch: 'none' }),
    )
    // Without a quorum, `systemctl start` fails while systemd keeps trying.
    m1.write('/run/dcos/units/dcos-etcd.start', `${m1.read('/run/dcos/units/dcos-etcd.start')}exit 1\n`)

    expect(await steps.start()).toMatchObject({ outcome: 'old' })

    await cluster.untilHealthy()
    expect(cluster.keys('m1')).toBe('/changed new-secret /new new-secret /same old-secret')
  })

  test('stages a lost member again, and its check notices other data than the restored', async () => {
    const cluster = await changedSinceBackup(1)
    const m1 = cluster.master('m1')
    const steps = stepsOf(cluster.ctx, await cluster.plan())
    const laid = `${getSwapStateFolder('etcd', step.run)}/laid`
    await steps.stage()
    expect(await stageEtcdImageHandler.probe(steps.lay, cluster.ctx, step)).toBe('in-place')
    await m1.sh(`rm -r ${beside} ${laid}`)
    for (const each of [steps.stop, steps.swap, steps.start]) await each()
    await cluster.untilHealthy()
    expect(cluster.keys('m1')).toBe(asInBackup)

    const staged = m1.read(laid)
    m1.write(laid, staged.replace('keys=3', 'keys=4'))
    expect((await steps.check()).observed).toBe('m1 has 3 keys instead of the restored 4')
    m1.write(laid, staged.replace('revision=4', 'revision=9'))
    expect((await steps.check()).observed).toBe('m1 is at revision 4, before the restored 9')

    m1.write(laid, staged)
    await m1.sh(
      `systemctl stop dcos-etcd; cd ${etcdRoot}; rm -r default.etcd; mv ${beside}/old/* .; systemctl start dcos-etcd`,
    )
    await cluster.untilHealthy()
    expect((await steps.check()).observed).toBe('m1 is a member of another etcd cluster than the restored one')
  })

  test('stages nothing if etcdctl fails, or only claims success', async () => {
    const cluster = await changedSinceBackup(1)
    const steps = stepsOf(cluster.ctx, await cluster.plan())
    const m1 = cluster.master('m1')
    await m1.sh('rm /opt/mesosphere/bin/etcdctl')

    m1.program('/opt/mesosphere/bin/etcdctl', 'echo "Error: no space left" >&2; exit 1')
    await expect(steps.stage()).rejects.toThrow("etcdctl can't restore the snapshot: Error: no space left")
    m1.program('/opt/mesosphere/bin/etcdctl', '')
    await expect(steps.stage()).rejects.toThrow('etcdctl has made no member')

    expect(await stageEtcdImageHandler.probe(steps.lay, cluster.ctx, step)).toBe('absent')
  })

  test('is refused for a backup of another version of DC/OS', async () => {
    const { ctx, backUp } = etcdMasters(1)

    const planning = planEtcdRestore(ctx, await backUp('etcd', Buffer.alloc(1), '2.2.1'), optionsFor('etcd'))

    await expect(planning).rejects.toThrow('was taken from DC/OS 2.2.1, but the masters run 2.1.1')
  })
})
