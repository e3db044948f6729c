// Writes many small signed backups into the bucket of the cluster file. Usage: many-backups-once.ts COUNT
import { mapParallel } from '../../src/base/parallel.ts'
import { loadConfig, openStore } from '../../src/cluster/context/open-store.ts'
import { createRunName } from '../../src/engine/runs.ts'
import { createBackupWriter } from '../../src/store/backup-writer.ts'
import { bytesToStream } from '../../src/store/bytes.ts'
import { contentOf } from '../unit/store/content-of.ts'
import { ownKey } from '../utils/signing.ts'

const file = await loadConfig({})
const store = await openStore(file)
const nights = Array.from({ length: Number(process.argv[2]) }, (_, ago) => new Date(Date.now() - ago * 86_400_000))
await mapParallel(nights, 16, async night => {
  const [backup, at] = [createRunName(night, '0000'), night.toISOString()]
  const writer = createBackupWriter({
    store,
    cluster: file.cluster,
    backup,
    encryption: 'none',
    readBack: true,
    signedBy: ownKey,
  })
  await writer.object('marathon/groups.json', bytesToStream(Buffer.from('{}')), () => contentOf('marathon-groups'))
  await writer.commit({ dcosctl: 'bench', started: at, finished: at, host: 'bench', way: 'files', absent: [] })
})
