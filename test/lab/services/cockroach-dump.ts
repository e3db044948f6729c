// Runs the real `cockroach dump`, which wants the server's version to start with "v". That of conda-forge's build does not,
// so a relay adds the letter to that one answer. Usage: cockroach-dump.ts PROGRAM dump ARGUMENTS…
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'

const [program = '', ...words] = process.argv.slice(2)
const isHost = (word: string): boolean => word.startsWith('--host=')
const host = words.findLast(isHost)?.slice('--host='.length) ?? 'localhost'

/** The end of a row of crdb_internal.node_build_info. In PostgreSQL's protocol, each value follows its length. */
const versionRow = (version: string): Buffer =>
  Buffer.concat(['Version', version].flatMap(value => [Buffer.of(0, 0, 0, value.length), Buffer.from(value)]))
const [reported, corrected] = [versionRow('19.2.7'), versionRow('v19.2.7')]

/** A message is one byte for its type, its length without that byte, and its content. */
async function* correctVersion(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let rest = Buffer.alloc(0)
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk])
    while (rest.length >= 5 && rest.length > rest.readUInt32BE(1)) {
      let message = rest.subarray(0, 1 + rest.readUInt32BE(1))
      rest = rest.subarray(message.length)
      if (message.subarray(-reported.length).equals(reported)) {
        message = Buffer.concat([message.subarray(0, -reported.length), corrected])
        message.writeUInt32BE(message.length - 1, 1)
      }
      yield message
    }
  }
}

const relay = createServer({ noDelay: true }, client => {
  const server = connect({ host, port: 26257, noDelay: true })
  server.on('error', error => console.error(`Error: ${error.message}`))
  client.pipe(server)
  pipeline(server, correctVersion, client, () => server.destroy())
})
await once(relay.listen(0, '127.0.0.1'), 'listening')
const throughRelay = `--host=127.0.0.1:${(relay.address() as AddressInfo).port}`
const dump = spawn(program, [...words.filter(word => !isHost(word)), throughRelay], { stdio: 'inherit' })
const [exit] = await once(dump, 'exit')
process.exit(exit ?? 1)
