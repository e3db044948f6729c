// Writes small signed backups, five minutes apart, into the store of the cluster file. Usage: many-backups-once.ts COUNT
import { mapParallel } from '../../src/base/parallel.ts'
import { loadConfig } from '../../src/cli/load-config.ts'
import { openStore } from '../../src/cluster/context/open-store.ts'
import { createRunName } from '../../src/engine/runs.ts'
import { createBackupWriter } from '../../src/store/backup-writer.ts'
import { bytesToStream } from '../../src/store/bytes.ts'
import { contentOf } from '../unit/store/content-of.ts'
import { ownKey } from '../utils/signing.ts'

const file = await loadConfig({})
const store = await openStore(file)
const count = Number(process.argv[2])
const times = Array.from({ length: count }, (_, index) => new Date(Date.now() - (count - index) * 300_000))
const commits = await mapParallel(times, 16, async time => {
  const [backup, at] = [createRunName(time, '0000'), time.toISOString()]
  const writer = createBackupWriter({
    store,
    cluster: file.cluster,
    backup,
    encryption: 'none',
    readBack: true,
    signedBy: ownKey,
  })
  await writer.object('marathon/groups.json', bytesToStream(Buffer.from('{}')), () => contentOf('marathon-groups'))
  return () => writer.commit({ dcosctl: 'bench', started: at, finished: at, host: 'bench', way: 'files', absent: [] })
})
// In the order of their names, or they would look as if a clock had been wrong.
for (const commit of commits) await commit()
