// @module-tag heavy
// A restore by path gives a znode its TTL, and never makes a lease eternal.
import { describe, expect, test, vi } from 'vitest'
import { readBackedUpSubtree } from '../../../../../src/operations/restore/subtree/read-subtree.ts'
import { hangLimitMs } from '../../../../utils/hang-limit.ts'
import { unless } from '../../../../utils/needs.ts'
import { reportTexts } from '../../../../utils/plan-notes.ts'
import { ensembleUnavailable } from '../../../clients/zookeeper/ensemble.ts'
import { backUp, stepContext } from '../../../cluster/discovery/back-up-members.ts'
import { getRestoreAction, openScene } from '../undelete/scene.ts'

const withTtls = ['-Dzookeeper.extendedTypesEnabled=true', '-Dznode.container.checkIntervalMs=100']
const hourMs = 3_600_000n

describe('a znode with a TTL', unless(ensembleUnavailable), () => {
  test('comes back with that TTL', async () => {
    const { connect, inSession, undelete, open, plan } = await openScene('debian', 1, withTtls)
    const app = await connect()
    await app.create('/app')
    await app.lease('/app/long', hourMs)
    await app.lease('/app/short', 4000n)
    await inSession(({ removeAll }) => removeAll('/app'))

    await undelete('/app')

    const listPaths = async () => [...(await app.read('/app')).keys()].toSorted()
    await vi.waitFor(async () => expect(await listPaths()).toEqual(['/app', '/app/long']), hangLimitMs)
    await inSession(({ removeAll }) => removeAll('/app'))
    const { ctx } = open()
    const { wanted } = await readBackedUpSubtree(ctx, getRestoreAction(await plan(ctx, { only: 'path:/app' })))
    expect(wanted.znodes.get('/app/long')).toMatchObject({ kind: 'ttl', ttlMs: hourMs })
  })

  test.for(['debian', '3.4.14'] as const)('is left out on a server without TTLs: %s', async release => {
    const source = await openScene('debian', 1, withTtls)
    await source.inSession(async ({ create, lease }) => {
      await create('/app')
      await lease('/app/lease', hourMs)
      await lease('/app/parent', hourMs)
      await create('/app/parent/data')
    })
    await source.waitUntilLogged()
    const { ctx: sourceCtx, store } = source.open()
    await backUp({ ctx: sourceCtx, store }, ['zk1'])
    const backup = stepContext.run
    const target = await openScene(release)
    const ctx = { ...target.open().ctx, store: sourceCtx.store, signing: sourceCtx.signing }

    const planned = await target.plan(ctx, { only: 'path:/app' }, backup)
    await target.run(ctx, planned)

    const restored = await target.inSession(({ read }) => read('/app'))
    expect([...restored.keys()].toSorted()).toEqual(['/app', '/app/parent', '/app/parent/data'])
    expect(reportTexts(planned)).toEqual(
      expect.arrayContaining([
        'Not restored, because the servers have no TTLs: /app/lease.',
        'The servers have no TTLs, so these parents of lasting znodes never expire: /app/parent.',
      ]),
    )
    await expect(target.plan(ctx, { only: 'path:/app/lease' }, backup)).rejects.toThrow('would never expire')
  })
})
