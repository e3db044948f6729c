// What `bin/demo --loopback` shows: three servers on 127.0.0.1 are backed up, lost and restored by their connection string.
// It needs only Node and Java, and no root.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { styleText } from 'node:util'
import { errorMessage } from '../../src/base/errors.ts'
import { shellQuoteIfNeeded } from '../../src/base/text/shell-quote.ts'
import { type Ensemble, startEnsemble } from '../unit/clients/zookeeper/ensemble.ts'
import { connectAsApplication } from '../unit/clients/zookeeper/plain-client.ts'
import { log } from './demo-terminal.ts'
import { repository } from './paths.ts'
import { downloadRelease } from './zookeeper-releases.ts'

const release = '3.9.7'
const books = '/collections/books'
const folder = mkdtempSync(join(tmpdir(), 'dcosctl-demo-'))
let ensemble: Ensemble | undefined
let running: ChildProcess | undefined

/** Prints the command, runs it on this terminal, and insists on its exit status. */
async function type(line: string, expected = 0): Promise<void> {
  console.log(`\n${styleText('bold', `$ ${line}`)}`)
  const PATH = `${join(folder, 'bin')}:${join(repository, 'bin')}:${process.env.PATH}`
  const { DCOSCTL_CONFIG: _, DCOSCTL_SIGNING_KEY: __, ...inherited } = process.env
  const env = { ...inherited, PATH, XDG_STATE_HOME: join(folder, 'state') }
  running = spawn('sh', ['-c', line], { cwd: folder, env, stdio: ['ignore', 'inherit', 'inherit'] })
  const [exit, signal] = await once(running, 'exit')
  if (exit !== expected) throw new Error(`${line} ended with ${exit ?? signal}, not ${expected}`)
}

/** Puts ZooKeeper's own client on the PATH of the demo, as `zkcli`. */
function installClient(jars: string, connect: string): void {
  const java = `java -XX:TieredStopAtLevel=1 -cp ${shellQuoteIfNeeded(`${jars}/*`)}`
  mkdirSync(join(folder, 'bin'))
  const script = `#!/bin/sh\nexec ${java} org.apache.zookeeper.ZooKeeperMain -server ${connect} "$@" 2>&1\n`
  writeFileSync(join(folder, 'bin/zkcli'), script, { mode: 0o755 })
}

/** Creates a collection, then fills and empties a queue until the returned function is called. */
async function startClient({ members }: Ensemble): Promise<() => Promise<void>> {
  const session = await connectAsApplication(members)
  for (const path of ['/solr', '/solr/queue', '/solr/collections']) await session.create(path)
  await session.create(`/solr${books}`, '{"configName":"books"}')
  let isStopped = false
  const writing = (async () => {
    while (!isStopped) {
      const item = await session.create('/solr/queue/item-', 'work', 'sequential')
      await pause(10)
      await session.delete(item)
    }
  })()
  writing.catch(() => {}) // It is awaited below.
  return async () => {
    isStopped = true
    await writing.finally(() => session.close())
  }
}

async function tellStory(): Promise<void> {
  log(`Three servers of ZooKeeper ${release} start on 127.0.0.1. A client writes to them all
the time. dcosctl gets only their connection string: no SSH, and no root.`)
  const jars = await downloadRelease(release, join(repository, 'node_modules/.cache'))
  ensemble = await startEnsemble({ members: 3, tickTime: 1000, classPath: [`${jars}/*`] })
  const connect = `${ensemble.members.map(({ port }) => `127.0.0.1:${port}`).join()}/solr`
  installClient(jars, connect)
  const stopClient = await startClient(ensemble)
  await type(`dcosctl init --connect ${connect} \\\n    --name solr --store backups --no-encryption`)
  await type('dcosctl check')
  await type('dcosctl backup')
  await stopClient()
  await type('dcosctl inspect zookeeper latest')
  await type(`dcosctl backup verify --drill --zookeeper-home ${shellQuoteIfNeeded(jars)}`)

  log('Somebody deletes the wrong znodes:')
  await type('zkcli deleteall /collections >/dev/null')
  await type('dcosctl backup diff latest --path /collections')
  await type('dcosctl restore latest --only path:/collections --confirm solr')
  await type(`zkcli get ${books} | grep configName`)

  log('Now all three servers lose their disks, and start again empty.')
  for (const member of ensemble.members) await member.kill()
  for (const { dataDir } of ensemble.members) rmSync(join(dataDir, 'version-2'), { recursive: true })
  for (const member of ensemble.members) member.start()
  await ensemble.serving()
  await type('dcosctl check zookeeper-readable', 3)
  await type('dcosctl restore latest --only zookeeper --plan')
  await type('dcosctl restore latest --only zookeeper --confirm solr')
  log("ZooKeeper's own client finds the data, and the queue counts on:")
  await type(`zkcli get ${books} | grep configName`)
  await type("zkcli create -s /queue/item- | grep 'Created .*[1-9]'")
}

async function end(exit: number): Promise<never> {
  running?.kill()
  await ensemble?.stop()
  rmSync(folder, { recursive: true, force: true })
  process.exit(exit)
}

let isStopping = false
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => {
    isStopping = true
    void end(130)
  })
try {
  await tellStory()
  log('Done. The servers are gone.\n\n  For your own ensemble:   runbooks/manual/tasks/without-ssh.md')
  await end(0)
} catch (error) {
  if (!isStopping) process.stderr.write(`\nThe demo stopped: ${errorMessage(error)}.\n`)
  await end(isStopping ? 130 : 1)
}
