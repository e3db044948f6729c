// `status` compares the cluster's apps with a backup that can bring them back.
import { afterEach, expect, test, vi } from 'vitest'
import { dataLossRules } from '../../../src/health/causes/apps.ts'
import { getBackupStatus } from '../../../src/health/status/backup-status.ts'
import { nightlyStore } from '../../simulation/backups/nightly-store.ts'

afterEach(() => void vi.useRealTimers())

test.each(['marathon/groups.json.zst', 'zookeeper/files.tar.zst'])(
  'without a good backup, it names an intact one before a newer one that has lost %s',
  async object => {
    const { take, ctx, store } = nightlyStore({ last: 2 })
    const [intact, damaged] = [take({ isSigned: false, apps: 9 }), take({ isSigned: false })]
    store.objects.delete(`${ctx.file.cluster.name}/${damaged}/${object}`)

    const status = await getBackupStatus(ctx, Promise.resolve([]))

    expect(status).toMatchObject({ newest: null, apps: { backup: intact, count: 9 } })
  },
)

async function adviceAfterLosing(objects: string[], appsNow: number) {
  const { take, ctx, store } = nightlyStore({ last: 2 })
  const backup = take({ apps: 9 })
  for (const object of objects) store.objects.delete(`${ctx.file.cluster.name}/${backup}/${object}`)
  const evidence = {
    masters: [{ name: 'm1' }],
    apps: { value: { all: appsNow } },
    backup: { value: await getBackupStatus(ctx, Promise.resolve([])) },
  }
  const [found] = dataLossRules.find(({ id }) => id === 'apps-lost')?.find(evidence as never, new Set()) ?? []
  return [found?.message, ...(found?.next ?? [])].join('\n')
}

test.each([0, 4])(
  'with %i apps left, it names the loss, but no restore from a backup that has lost them',
  async now => {
    const advice = await adviceAfterLosing(['marathon/groups.json.zst', 'zookeeper/files.tar.zst'], now)

    expect(advice).toMatch(new RegExp(`has ${now} of the 9 apps .* can't restore them`))
    expect(advice).toContain('dcosctl backup list')
    expect(advice).not.toContain('dcosctl restore')
  },
)

test.each([
  ['zookeeper/files.tar.zst', 0, '--only marathon', 'path:'],
  ['zookeeper/files.tar.zst', 4, '--only marathon', 'path:'],
  ['marathon/groups.json.zst', 0, '--only path:/marathon', '--only marathon'],
  ['marathon/groups.json.zst', 4, 'dcosctl backup list', 'dcosctl restore'],
])('without %s and with %i apps left, it suggests %s', async (object, now, suggested, refused) => {
  const advice = await adviceAfterLosing([object], now)

  expect(advice).toContain(suggested)
  expect(advice).not.toContain(refused)
})
