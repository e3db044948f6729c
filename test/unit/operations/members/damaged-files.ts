// The files of a real server with over 800 znodes, and ways to damage them.
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import library from 'node-zookeeper-client'
import { expect } from 'vitest'
import { parseSrvr, type ZookeeperServerState } from '../../../../src/clients/zookeeper/session/four-letter.ts'
import { adler32 } from '../../../../src/formats/zookeeper/adler32.ts'
import { parseDataFileNames } from '../../../../src/formats/zookeeper/choose-files.ts'
import { srvr } from '../../clients/zookeeper/ensemble.ts'
import { openClient, type ServerOptions, serve } from './loopback-trial.ts'

function listFiles(dataDir: string) {
  const folder = join(dataDir, 'version-2')
  const { snapshots, logs } = parseDataFileNames(readdirSync(folder).map(name => join(folder, name)))
  return { snapshots: snapshots.map(({ file }) => file), logs: logs.map(({ file }) => file) }
}

const at = (files: readonly string[], index: number): string => files.at(index) ?? expect.unreachable()
/** dcosctl's own declarations of the library have only what dcosctl uses. */
const { ACL, Id } = library as unknown as Record<'ACL' | 'Id', new (...parts: readonly unknown[]) => object>
const aclOf = (address: string) => [new ACL(31, new Id('ip', address))]

/** Leaves several snapshots, and at least four logs after them. The last record is that of a failed request. */
export async function writeHistory(dataDir: string, options: ServerOptions): Promise<ZookeeperServerState> {
  const server = await serve(dataDir, options)
  const client = await openClient(server)
  const create = (path: string) => client.create(path, Buffer.from('data'), aclOf('127.0.0.1'))
  for (let group = 0; group < 80; group++) await Promise.all([...'abcdefghij'].map(name => create(`/${name}${group}`)))
  // The server begins a log at random, but not within 50 records. So the newest log gets these writes and the failed one.
  const fullLogs = listFiles(dataDir).logs.length
  for (let count = 0; listFiles(dataDir).logs.length === fullLogs; count++) await create(`/k${count}`)
  await Promise.all([...'abcdefghij'].map(name => create(`/${name}`)))
  await client.remove('/none').catch(() => {})
  const state = parseSrvr(await srvr(server.port))
  await server.stop()
  client.close()
  removeAll(listFiles(dataDir).snapshots.slice(-4))
  return state
}

function flipByte(file: string): void {
  const bytes = readFileSync(file)
  const place = bytes.indexOf('data', 1000)
  bytes.writeUInt8(bytes.readUInt8(place) ^ 1, place)
  writeFileSync(file, bytes)
}

const removeAll = (files: readonly string[]) => {
  for (const file of files) rmSync(file)
}

const onFiles = (change: (files: ReturnType<typeof listFiles>) => void) => async (dataDir: string) =>
  change(listFiles(dataDir))

/** Starts the server once more, so that its newest snapshot has the whole tree. */
async function restart(dataDir: string, options: ServerOptions, write = async (_: Client) => {}): Promise<void> {
  const server = await serve(dataDir, options)
  const client = await openClient(server)
  await write(client)
  await server.stop()
  client.close()
}
type Client = Awaited<ReturnType<typeof openClient>>

/**
 * A server writes the table of ACLs before the znodes. So this is the snapshot of one that got new ACLs in between:
 * the name and table of one snapshot, and the znodes of the next. A replay gives those ACLs other ids.
 */
async function addAclsDuringSnapshot(dataDir: string, options: ServerOptions): Promise<void> {
  await restart(dataDir, options, async ({ create }) => {
    await create('/first', Buffer.alloc(0), aclOf('127.0.0.2'))
    await create('/later', Buffer.alloc(0), aclOf('127.0.0.3'))
  })
  const early = at(listFiles(dataDir).snapshots, -1)
  await restart(dataDir, options)
  const late = at(listFiles(dataDir).snapshots, -1)
  const [head, rest] = [readFileSync(early), readFileSync(late)]
  const endOfTable = (bytes: Buffer) => bytes.lastIndexOf('127.0.0.') + '127.0.0.1'.length
  const spliced = Buffer.concat([head.subarray(0, endOfTable(head)), rest.subarray(endOfTable(rest))])
  // As if an ACL had come and gone before. The live server does not give its id again, but a replay does.
  for (const path of ['/first', '/later']) {
    const lastByteOfId = spliced.indexOf(path) + path.length + 4 + 7
    spliced.writeUInt8(spliced.readUInt8(lastByteOfId) + 1, lastByteOfId)
  }
  for (const fromEnd of [67, 46, 34, 13]) {
    const [seal, oldSeal] = [spliced.length - fromEnd, rest.length - fromEnd]
    if (rest.readUInt32BE(oldSeal + 4) === adler32(rest, 0, oldSeal))
      spliced.writeUInt32BE(adler32(spliced, 0, seal), seal + 4)
  }
  writeFileSync(early, spliced)
  rmSync(late)
}

export const damages = {
  'no damage': async () => {},
  'a snapshot of the whole tree': restart,
  'an ACL after an idle snapshot': (dataDir, options) =>
    restart(dataDir, options, ({ create }) => create('/new', Buffer.alloc(0), aclOf('127.0.0.2'))),
  'only the first snapshot': onFiles(({ snapshots }) => removeAll(snapshots.slice(1))),
  'a cut newest log': onFiles(({ logs }) => truncateSync(at(logs, -1), 100)),
  'a cut log in the middle': onFiles(({ logs }) => truncateSync(at(logs, -2), 1000)),
  'a wrong byte in a log': onFiles(({ logs }) => flipByte(at(logs, -2))),
  'a missing newest log': onFiles(({ logs }) => rmSync(at(logs, -1))),
  'a missing log in the middle': onFiles(({ logs }) => rmSync(at(logs, -2))),
  'only the newest log': onFiles(({ logs }) => removeAll(logs.slice(0, -1))),
  'no logs': onFiles(({ logs }) => removeAll(logs)),
  'a wrong byte in the newest snapshot': onFiles(({ snapshots }) => flipByte(at(snapshots, -1))),
  'a cut newest snapshot': onFiles(({ snapshots }) => truncateSync(at(snapshots, -1), 1000)),
  'only cut snapshots': onFiles(({ snapshots }) => {
    for (const file of snapshots) truncateSync(file, 100)
  }),
  'no snapshots': onFiles(({ snapshots }) => removeAll(snapshots)),
  'ACLs that are newer than their table': addAclsDuringSnapshot,
} satisfies Record<string, (dataDir: string, options: ServerOptions) => Promise<void>>
