// A ZooKeeper server for measuring: on loopback, in a folder of its own, compiled by the real compiler, with 1 GiB.

import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { freePort } from '../utils/free-ports.ts'
import { type DataSet, writeDataSet } from './data-set.ts'

const jars = ['zookeeper', 'slf4j-log4j12', 'log4j-1.2', 'servlet-api'].map(name => `/usr/share/java/${name}.jar`)

export interface BenchServer {
  readonly port: number
  readonly folder: string
  countZnodes(): Promise<number>
  stop(): Promise<void>
}

export async function startServer(dataSet?: DataSet): Promise<BenchServer> {
  const folder = await mkdtemp(join(tmpdir(), 'dcosctl-bench-'))
  if (dataSet) writeDataSet(folder, dataSet)
  const port = await freePort()
  const config = join(folder, 'zoo.cfg')
  const lines = [
    `dataDir=${folder}/snapshot`,
    `dataLogDir=${folder}/transactions`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    ...['tickTime=2000', 'admin.enableServer=false', '4lw.commands.whitelist=*', 'maxClientCnxns=0'],
  ]
  await writeFile(config, `${lines.join('\n')}\n`)
  const server = spawn(
    'java',
    [
      ...['-Xms1g', '-Xmx1g', '-Dzookeeper.forceSync=no', '-Dzookeeper.snapCount=10000000'],
      ...['-cp', jars.join(':'), 'org.apache.zookeeper.server.quorum.QuorumPeerMain', config],
    ],
    { stdio: 'ignore' },
  )
  const until = performance.now() + 120_000
  while (!(await askSrvr(port)).includes('Mode:')) {
    if (performance.now() > until || server.exitCode !== null) throw new Error('ZooKeeper did not start within 2 min')
    await pause(50)
  }
  return {
    port,
    folder,
    countZnodes: async () => Number(/^Node count: (\d+)/m.exec(await askSrvr(port))?.[1]),
    async stop() {
      await gone(server)
      await rm(folder, { recursive: true, force: true })
    },
  }
}

async function gone(server: ChildProcess): Promise<void> {
  if (server.exitCode !== null) return
  const ended = new Promise(resolve => server.once('exit', resolve))
  server.kill('SIGKILL')
  await ended
}

/** A server that says it serves nobody yet may leave the line open: it is asked anew. */
export const askSrvr = (port: number): Promise<string> =>
  new Promise(resolve => {
    let text = ''
    const socket = connect(port, '127.0.0.1', () => socket.write('srvr'))
    socket.setTimeout(2000, () => socket.destroy())
    socket.on('data', piece => {
      text += piece.toString('latin1')
    })
    socket.on('error', () => resolve(''))
    socket.on('close', () => resolve(text))
  })
