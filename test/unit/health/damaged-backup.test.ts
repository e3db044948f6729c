// `status` compares the cluster's apps with a backup that can bring them back.
import { afterEach, expect, test, vi } from 'vitest'
import { backupStatus } from '../../../src/health/backup-status.ts'
import { nightlyStore } from '../../simulation/backups/nightly-store.ts'

afterEach(() => void vi.useRealTimers())

test.each(['marathon/groups.json.zst', 'zookeeper/files.tar.zst'])(
  'without a good backup, it names an intact one before a newer one that has lost %s',
  async object => {
    const { take, world, store } = nightlyStore({ last: 2 })
    const [intact, damaged] = [take({ isSigned: false, apps: 9 }), take({ isSigned: false })]
    store.objects.delete(`${world.file.cluster.name}/${damaged}/${object}`)

    const status = await backupStatus(world, Promise.resolve([]))

    expect(status).toMatchObject({ newest: null, apps: { backup: intact, count: 9 } })
  },
)
