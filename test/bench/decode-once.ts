// One measured reading of ZooKeeper files: `check` the snapshot, `inspect` the state at the end of the logs, or only what it is `without-logs`.
// Prints what it took without starting up.
import { checkSnapshot } from '../../src/formats/zookeeper/check-snapshot.ts'
import { parseDataFileNames } from '../../src/formats/zookeeper/choose-files.ts'
import { rebuildAndVerifyZookeeperTree } from '../../src/formats/zookeeper/inspect.ts'
import { openFolderOrArchive } from '../../src/formats/zookeeper/open-files.ts'

const [what = '', root = ''] = process.argv.slice(2)
const { names, open } = await openFolderOrArchive(root)
const snapshot = parseDataFileNames(names).snapshots.at(-1)
if (!snapshot) throw new Error(`no snapshot in ${root}`)

const began = process.cpuUsage()
let count = 0
let at = ''
if (what === 'check') {
  count = (await checkSnapshot(open(snapshot.file))).seal.znodes
} else {
  const asked = what === 'inspect' ? names : [snapshot.file]
  const inspection = await rebuildAndVerifyZookeeperTree({ names: asked, open }, { fuzzEnd: snapshot.zxid })
  if (inspection.claim === 'none') throw new Error(inspection.reason)
  count = what === 'inspect' ? inspection.transactions : inspection.state.totals.znodes
  at = `0x${inspection.zxid.toString(16)}`
}
const { user, system } = process.cpuUsage(began)
process.stdout.write(`${JSON.stringify({ cpuMs: (user + system) / 1000, count, at })}\n`)
