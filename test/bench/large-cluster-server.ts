// One SSH server for all hosts of the `large-cluster` bench. Writes their cluster file into the folder, and lists in
// `unknown` there what they were asked and could not answer.
// Usage: large-cluster-server.ts FOLDER SETTINGS_AS_JSON
import { once } from 'node:events'
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { setTimeout as pause } from 'node:timers/promises'
import ssh2, { type Connection, type ServerChannel } from 'ssh2'
import { stringify } from 'yaml'
import { errorMessage } from '../../src/base/errors.ts'
import { makeKey } from '../unit/clients/ssh/keys.ts'
import type { FakeNode } from '../utils/fake-node.ts'
import { hasKeyAlready } from '../utils/signing.ts'
import { dialPort } from './dial-port.ts'
import type { HostSettings } from './large-cluster.ts'
import { ports, simulateCluster } from './large-cluster-answers.ts'
import { addState, copyServerState } from './large-cluster-state.ts'
import { parseScriptBody } from './received-script.ts'

const [folder = '.', settings = ''] = process.argv.slice(2)
const { agents, zookeeperPort, listDelayMs = 0, zookeeperFolder }: HostSettings = JSON.parse(settings)
const simulated = simulateCluster(agents, zookeeperFolder ? { agents, apps: agents * 1.5, pods: 0 } : undefined)
const { fake, answerRequest, answerScript } = simulated
if (zookeeperFolder) await addState(simulated, zookeeperPort, zookeeperFolder)
const nodes = new Map(
  [...fake.masters, ...fake.agents.map(({ name }) => name)].map(name => [fake.node(name).address, fake.node(name)]),
)

/** dcosctl would go on without the answer, and so do less than is to be timed. */
const reportUnknown = (channel: Duplex) => (error: unknown) => {
  appendFileSync(join(folder, 'unknown'), `${errorMessage(error)}\n`)
  channel.end()
}

/** Returns what `parse` makes of the bytes so far, as soon as that is something. */
function receive(channel: Duplex, parse: (bytes: Buffer) => string | undefined): Promise<string> {
  const { promise, resolve } = Promise.withResolvers<string>()
  let bytes = Buffer.alloc(0)
  channel.on('data', (piece: Buffer) => {
    bytes = Buffer.concat([bytes, piece])
    const whole = parse(bytes)
    if (whole !== undefined) resolve(whole)
  })
  return promise
}

/** The fake node answers four-letter words. Sessions go to one real server. */
async function serveZookeeper(channel: Duplex, node: FakeNode): Promise<void> {
  const [first] = await once(channel, 'data')
  channel.pause()
  const isWord = /^[a-z]{4}/.test(String(first))
  if (isWord && !/^(srvr|mntr)/.test(String(first))) throw new Error(`ZooKeeper's word ${String(first).trim()}`)
  if (isWord && zookeeperFolder) await copyServerState(node, zookeeperPort)
  const server = await (isWord ? node.host.connect(2181, { timeoutMs: 1000 }) : dialPort(zookeeperPort))
  server.on('error', () => channel.end())
  server.write(first)
  channel.pipe(server).pipe(channel)
}

async function servePort(channel: Duplex, node: FakeNode, port: number): Promise<void> {
  channel.on('error', () => {})
  if (ports[port] === undefined) throw new Error(`the port ${port}`)
  if (ports[port] === 'zookeeper') return serveZookeeper(channel, node)
  const request = await receive(channel, bytes => {
    const [head = '', sent] = String(bytes).split('\r\n\r\n')
    const length = Number(/content-length: (\d+)/i.exec(head)?.[1] ?? 0)
    return sent !== undefined && sent.length >= length ? String(bytes) : undefined
  })
  const [method = '', path = ''] = request.split(' ')
  const { status, headers, body } = await answerRequest(node, port, method, path, request.split('\r\n\r\n')[1])
  if (path === '/slaves') await pause(listDelayMs)
  const lines = Object.entries({ ...headers, 'content-length': body.length }).map(
    ([name, value]) => `${name}: ${value}\r\n`,
  )
  channel.write(`HTTP/1.1 ${status} said\r\n${lines.join('')}\r\n`)
  channel.end(body)
}

/** The protocol of src/clients/ssh/framing.ts, without a shell. */
async function serveScript(channel: ServerChannel, node: FakeNode, command: string): Promise<void> {
  const token = command.trim().split(' ').at(-1) ?? ''
  for (const stream of [channel, channel.stderr]) stream.write(`\n${token} ready\n`)
  const body = await receive(channel, bytes => {
    const [header, length] = /^\S+ (\d+) .*\n/.exec(bytes.toString('latin1', 0, 200)) ?? []
    const end = (header?.length ?? 0) + Number(length)
    return header && bytes.length >= end ? bytes.toString('utf8', header.length, end) : undefined
  })
  const received = parseScriptBody(body)
  const stream = node.streams.find(({ word }) => received.script.includes(word))
  if (stream) await pipeline(stream.next(), channel, { end: false })
  const { exit = 0, stdout = '' } = stream ? {} : await answerScript(node, received)
  channel.write(`${stdout}\n${token} exit ${exit}\n`)
  channel.exit(0)
  channel.end()
}

const [hostKey, own] = await Promise.all([makeKey(folder, 'host'), makeKey(folder, 'own')])

function serve(connection: Connection, node: FakeNode): void {
  connection.on('error', () => {})
  connection.on('authentication', context => context.accept())
  connection.on('session', accept => {
    accept().on('exec', (acceptExec, _reject, { command }) => {
      const channel = acceptExec()
      serveScript(channel, node, command).catch(reportUnknown(channel))
    })
  })
  connection.on('tcpip', (accept, reject, { destPort }) => {
    if (ports[destPort] === 'closed') return reject()
    const channel = accept()
    servePort(channel, node, destPort).catch(reportUnknown(channel))
  })
}

// The address that the client dialled says which node it means: all of 127.0.0.0/8 is this machine.
const front = createServer((socket: Socket) => {
  const node = nodes.get(socket.localAddress ?? '')
  if (node) new ssh2.Server({ hostKeys: [hostKey.private] }, client => serve(client, node)).injectSocket(socket)
  else socket.destroy()
})
await new Promise<void>(resolve => front.listen(0, '0.0.0.0', resolve))
const at = front.address()
const port = typeof at === 'object' && at !== null ? at.port : 0

const write = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}
write('unknown', '')
mkdirSync(join(folder, 'backups'))
hasKeyAlready(join(folder, 'state'))
const config = write('ssh_config', `Host *\n  Port ${port}\n`)
const knownHosts = write('known_hosts', `[127.*]:${port} ${hostKey.public}\n`)
const { cluster, masters } = fake.ctx.file
write(
  'dcosctl.yaml',
  stringify({
    cluster,
    masters: masters.map(({ name, address }) => ({ name, address })),
    ssh: { user: 'root', identities: [own.file], knownHosts: [knownHosts], config },
    store: { directory: join(folder, 'backups') },
    encryption: 'none',
    retention: { keep: { last: 3 } },
  }),
)
process.stdout.write('ready\n')
