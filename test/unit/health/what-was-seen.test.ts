// No verdict about backups says more than was seen.
import { expect, test, vi } from 'vitest'
import { formatBackupDetails } from '../../../src/backup/read/report.ts'
import { verifyBackups } from '../../../src/backup/verify/verify-backups.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../../src/cluster/discovery/store/newest-backup.ts'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { getClusterStatus } from '../../../src/health/status/dcos-status.ts'
import { getEnsembleStatus } from '../../../src/health/status/ensemble-status.ts'
import { renderStatusHtml } from '../../../src/health/status/html.ts'
import { buildClusterStatusLayout, buildEnsembleStatusLayout } from '../../../src/health/status/layout.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { type VerificationLevel, writeVerificationRecord } from '../../../src/store/verified.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'
import { ownKey, strangersKey } from '../../utils/signing.ts'
import { fakeEnsemble } from '../cluster/ensemble/fake-ensemble.ts'
import { contentOf } from '../store/content-of.ts'
import { nameOn, takeCounted } from '../store/counted-backup.ts'
import { circumstances, writerTo } from '../store/sample-backup.ts'

// The fake servers open no session, in which the lock could be read.
vi.mock(import('../../../src/cluster/lock/lock-holder.ts'), async original => ({
  ...(await original()),
  findLockHolder: async () => undefined,
}))

function withStore(base: ClusterContext, encryption: 'none' | string[] = 'none') {
  const directory = scratch()
  const store = createDirectoryStore(directory)
  const ctx: ClusterContext = {
    ...base,
    file: { ...base.file, encryption, store: { directory } },
    store: async () => store,
  }
  const { cluster } = ctx.file
  const record = (level: VerificationLevel, key = ownKey) => {
    const about = { format: 'dcosctl-verified', version: 1, backup: nameOn(10), clusterId: cluster.id } as const
    return writeVerificationRecord(
      store,
      cluster.name,
      { ...about, reached: { [level]: circumstances.finished }, failed: null },
      key,
    )
  }
  return { ctx, store, cluster, record }
}

test('verify and show say "can be restored" only of what was opened', async () => {
  const { ctx, store, cluster, record } = withStore(fakeEnsemble().ctx)
  await takeCounted(store, cluster, 10, { znodes: 3 })
  const show = async () =>
    (await (await getBackupCatalog(ctx)).all()).assessed.map(formatBackupDetails).join().replaceAll(/\s+/g, ' ')
  const flags = { level: 'stored', open: false, drill: false, all: false, record: true } as const

  for (const text of [(await verifyBackups(ctx, undefined, flags)).text, await show()]) {
    expect(text).not.toMatch(/in it can be restored/)
    expect(text).toContain(`dcosctl backup verify ${nameOn(10)} --open`)
  }
  await record('opened')
  expect(await show()).toContain('in it can be restored')
})

test.each([
  ['was only read', ['a', 'b'], 'stored', ownKey, false],
  ['was opened', ['b', 'a'], 'opened', ownKey, true],
  ['was opened, as a stranger says', ['a', 'b'], 'opened', strangersKey, false],
  ['was opened for other keys', ['a', 'c'], 'opened', ownKey, false],
  ['needs no key', 'none', 'stored', ownKey, true],
] as const)('backup-opened, if an older backup %s', async (_, present, level, key, healthy) => {
  const { ctx, store, cluster, record } = withStore(fakeEnsemble().ctx, present === 'none' ? present : [...present])
  for (const day of [10, 11]) {
    const writer = writerTo(store, { cluster, backup: nameOn(day), readBack: true })
    await writer.object('control', bytesToStream(Buffer.from('x')), () =>
      contentOf('cluster-file', { recipients: ['a', 'b'] }),
    )
    await writer.commit(circumstances)
  }
  await record(level, key)

  const results = await runHealthChecks(ctx, selectHealthChecks('backup-opened', false, false, ctx.file.kind))

  expect(results).toMatchObject([{ healthy, severity: 'warning' }])
})

test.each([
  [
    'DC/OS',
    () => fakeContext().ctx,
    async (ctx: ClusterContext) => buildClusterStatusLayout(await getClusterStatus(ctx), new Date()),
  ],
  [
    'an ensemble',
    () => fakeEnsemble().ctx,
    async (ctx: ClusterContext) => buildEnsembleStatusLayout(await getEnsembleStatus(ctx), new Date()),
  ],
])('the status page of %s is not green if the store can not be read', async (_, open, layOut) => {
  const { ctx } = withStore(open())

  const layout = await layOut({ ...ctx, store: () => Promise.reject(new Error('it is not mounted')) })

  expect(layout.causes.map(({ id }) => id)).toContain('store-unusable')
  expect(renderStatusHtml(layout, new Date())).not.toContain('Everything is healthy')
})
