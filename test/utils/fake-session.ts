// The part of ZooKeeper's protocol that lists children (apache/zookeeper zookeeper.jute).
import { opCodes } from '../../src/clients/zookeeper/batch/protocol.ts'

const [noNode, unimplemented] = [-101, -6]

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

const sized = (...parts: readonly Buffer[]): Buffer => Buffer.concat([int(Buffer.concat(parts).length), ...parts])

function answer(request: Buffer, paths: readonly string[]): Buffer {
  const [xid, opCode] = [request.readInt32BE(0), request.readInt32BE(4)]
  // A request to connect begins with the protocol's version, 0.
  if (xid === 0) return sized(int(0), int(30_000), int(0), int(7), sized(Buffer.alloc(16)), Buffer.alloc(1))

  const reply = (error: number, ...body: readonly Buffer[]) => sized(int(xid), Buffer.alloc(8), int(error), ...body)
  if (opCode === opCodes.closeSession || opCode === opCodes.ping) return reply(0)
  if (opCode === opCodes.sync) return reply(0, request.subarray(8))
  if (opCode !== opCodes.getChildren) return reply(unimplemented)

  const parent = `${request.toString('utf8', 12, 12 + request.readInt32BE(8))}/`
  const below = paths.filter(path => `${path}/`.startsWith(parent))
  const names = new Set(below.flatMap(path => path.slice(parent.length).split('/', 1)[0] || []))
  if (below.length === 0) return reply(noNode)
  return reply(0, int(names.size), ...[...names].map(name => sized(Buffer.from(name))))
}

/** Answers whole frames. */
export function answerSession(frames: Buffer, paths: readonly string[]): Buffer {
  const answers: Buffer[] = []
  for (let at = 0; at < frames.length; at += 4 + frames.readInt32BE(at))
    answers.push(answer(frames.subarray(at + 4, at + 4 + frames.readInt32BE(at)), paths))
  return Buffer.concat(answers)
}

/** The znodes that a Marathon has for these apps, each with one instance. */
export const listMarathonZnodes = (apps: readonly { readonly id: string }[]): readonly string[] =>
  [
    'framework-id/b/id',
    'group/2/root',
    ...apps
      .map(({ id }) => id.slice(1).replaceAll('/', '_'))
      .flatMap(name => [`apps/1/${name}`, `instance/7/${name}.instance-c770ab00`]),
  ].map(path => `/marathon/state/${path}`)
