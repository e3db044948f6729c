// A copy with a recursive watch, while others write at chosen moments. The server's own files say what was true.
// @module-tag heavy

import { Duplex } from 'node:stream'
import { beforeAll, describe, expect, test } from 'vitest'
import { type BatchClient, openBatchClient } from '../../../../../src/clients/zookeeper/batch/client.ts'
import { opCodes } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { ZookeeperConnectionLostError } from '../../../../../src/clients/zookeeper/session/errors.ts'
import { type CutLimits, defaultCutLimits } from '../../../../../src/clients/zookeeper/walk/copy-with-watch.ts'
import { dumpAllZnodesThroughApi } from '../../../../../src/clients/zookeeper/walk/copy-znodes.ts'
import { parseZnodeApiDump } from '../../../../../src/clients/zookeeper/walk/read-znodes.ts'
import { bytesToStream } from '../../../../../src/store/bytes.ts'
import { hangLimitMs } from '../../../../utils/hang-limit.ts'
import { unless } from '../../../../utils/needs.ts'
import { digestOf, open, realServer, user } from '../../../operations/restore/subtree/real-tree.ts'
import { ensembleUnavailable } from '../ensemble.ts'
import { releasesInCi } from '../releases.ts'
import {
  createFlags,
  findDifferencesFromFiles,
  toCreate,
  toDelete,
  toLines,
  toMulti,
  toSet,
  toSetAcl,
  WriteLoad,
  write,
} from './write-load.ts'

/** What the first request of a packet is for. */
type Step = 'watch' | 'sync' | 'acls' | 'data' | 'cut' | 'audit' | 'other'

/** Runs before a packet of requests reaches the server. It may change the packet. */
type Interference = (step: Step, packet: Buffer, line: Duplex) => Promise<unknown> | undefined

interface CopyOptions {
  readonly limits?: Partial<CutLimits>
  readonly chroot?: string
}

/** The offset of a request's type, behind its length and xid. */
const typeOffset = 8
const hidden = [{ perms: 31, scheme: 'digest', id: digestOf('operator:secret') }]
const readable = (mark: number) => [...open, { perms: 1, scheme: 'ip', id: `10.0.0.${mark}` }]

function getStep(packet: Buffer, previous: Step): Step {
  const type = packet.readInt32BE(typeOffset)
  if (type === opCodes.addWatch) return 'watch'
  if (type === opCodes.sync) return 'sync'
  if (type === opCodes.getAcl) return 'acls'
  if (type !== opCodes.multiRead && type !== opCodes.exists) return 'other'
  if (packet.includes('/dcosctl')) return 'cut'
  return previous === 'sync' || previous === 'audit' ? 'audit' : 'data'
}

/** Interferes before the first packet of that step. */
function once(type: Step, act: (line: Duplex) => Promise<unknown> | undefined): Interference {
  let isDone = false
  return (seen, _packet, line) => {
    if (seen !== type || isDone) return undefined
    isDone = true
    return act(line)
  }
}

describe.each(releasesInCi)('a copy with a watch, of ZooKeeper %s', unless(ensembleUnavailable), release => {
  const server = realServer({ release })
  let writer: BatchClient
  beforeAll(async () => {
    writer = await server.pipe(user)
  })

  async function connect(interfere: Interference, timeoutMs: number): Promise<Duplex> {
    const far = await server.member.connect(timeoutMs)
    let step: Step = 'other'
    const near: Duplex = new Duplex({
      read() {},
      write(packet: Buffer, _encoding, done) {
        step = getStep(packet, step)
        Promise.resolve(interfere(step, packet, near)).then(() => {
          far.write(packet)
          done()
        }, done)
      },
      destroy(error, done) {
        far.destroy()
        done(error)
      },
    })
    far.on('data', chunk => near.push(chunk))
    far.on('error', error => near.destroy(error))
    far.on('end', () => near.push(null))
    return near
  }

  async function copy(interfere: Interference, { limits, chroot = '' }: CopyOptions = {}) {
    const endpoints = [{ name: 'zk1', connect: (timeoutMs: number) => connect(interfere, timeoutMs) }]
    const dump = await dumpAllZnodesThroughApi(
      async work => {
        const client = await openBatchClient({ endpoints, timeoutMs: hangLimitMs, chroot })
        return work(client).finally(() => client.close())
      },
      new AbortController().signal,
      { limits: { ...defaultCutLimits, timeoutMs: Number.POSITIVE_INFINITY, ...limits } },
    )
    const lines = await toLines(dump.bytes())
    await parseZnodeApiDump(bytesToStream(Buffer.from(`${lines.join('\n')}\n`)), () => {})
    return { ...dump, lines, unproven: dump.claim.claim === 'except' ? [...dump.claim.changedPaths].sort() : [] }
  }

  const differences = ({ lines }: { lines: readonly string[] }) =>
    findDifferencesFromFiles(lines, server.member.dataDir)

  async function expectExact(interfere: Interference, options?: CopyOptions) {
    const copied = await copy(interfere, options)
    expect(copied).toMatchObject({ claim: { claim: 'exact' }, method: 'watch' })
    expect(await differences(copied)).toEqual([])
    return copied
  }

  test('names all that it could not prove, under a load that lets it never finish', async () => {
    const load = new WriteLoad(writer, '/storm', 40, 3)
    await load.fill()

    for (let round = 0; round < 3; round++) {
      const copied = await copy(() => load.step(25), { limits: { maxZnodesAtOnce: 2, maxRounds: 2 } })

      const wrong = await differences(copied)
      expect(wrong.length).toBeGreaterThan(0)
      expect(copied.unproven).toEqual(expect.arrayContaining(wrong))
      expect(copied.unproven.filter(path => !path.startsWith('/storm'))).toEqual([])
    }
  })

  test('is exact if a session ends, a container is filled and the lock is taken just before the cut', async () => {
    const leaving = await server.pipe()
    await write(leaving, toCreate('/members'), toCreate('/members/one', '', createFlags.ephemeral))
    await write(writer, toCreate('/box', '', createFlags.container))

    await expectExact(
      once('cut', async () => {
        await leaving.close()
        await write(writer, toCreate('/box/thing'), toCreate('/dcosctl'), toCreate('/dcosctl/claim'))
      }),
    )
  })

  test('is exact if more has changed than a request of 1 MiB could name', async () => {
    const paths = Array.from({ length: 300 }, (_, at) => `/long/${'n'.repeat(4000)}${at}`)
    await write(writer, toCreate('/long'), ...paths.map(path => toCreate(path)))
    const twice = [...paths, ...paths].map(path => toSet(path, 'new'))

    await expectExact(once('acls', () => write(writer, ...twice)))

    await write(writer, ...paths.map(toDelete))
  })

  test.each([
    ['before the cut', 'cut'],
    ['after the cut', 'audit'],
  ] as const)('has the right ACL if one is set %s, which fires no event', async (_when, type) => {
    await write(writer, toCreate(`/acl-${type}`))
    const elsewhere = once('acls', () => write(writer, toSet('/', 'busy')))
    const setAcl = once(type, () => write(writer, toSetAcl(`/acl-${type}`, readable(1))))

    await expectExact((...packet) => elsewhere(...packet) ?? setAcl(...packet))
  })

  test.each([
    ['gets an ACL', toSetAcl('/late', readable(2))],
    ['gets data', toSet('/late', 'later')],
    ['is replaced', toMulti([toDelete('/late'), toCreate('/late', 'another')])],
  ])('is exact if a znode %s between the cut and the last read', async (_what, late) => {
    await write(writer, toCreate('/late'))
    let step = 0

    await expectExact(type => {
      if (step === 0 && type === 'cut') return ++step ? write(writer, toSet('/late', 'changed')) : undefined
      return step === 1 && ++step ? write(writer, late) : undefined
    })

    await write(writer, toDelete('/late'))
  })

  test.each([
    ['gets an ACL', toSetAcl('/early', readable(4))],
    ['is replaced', toMulti([toDelete('/early'), toCreate('/early', 'another', 0, readable(5))])],
    ['gets a child', toCreate('/early/child')],
    ['is deleted', toDelete('/early')],
  ])('is exact if a znode %s between the reads of its ACL and its data', async (_what, change) => {
    await write(writer, toCreate('/early'))
    let isChanged = false

    await expectExact((step, packet) => {
      if (isChanged || step !== 'data' || !packet.includes('/early')) return undefined
      isChanged = true
      return write(writer, change)
    })

    expect(isChanged).toBe(true)
    for (const path of ['/early/child', '/early']) await write(writer, toDelete(path)).catch(() => {})
  })

  test('has the right ACL of a large znode, whose data the last pass does not read again', async () => {
    await write(writer, toCreate('/large', 'x'.repeat(200_000)))
    const elsewhere = once('acls', () => write(writer, toSet('/', 'busy')))
    const setAcl = once('cut', () => write(writer, toSetAcl('/large', readable(6))))

    await expectExact((...packet) => elsewhere(...packet) ?? setAcl(...packet))

    await write(writer, toDelete('/large'))
  })

  test('is exact if a lock is deleted and created again before every packet', async () => {
    await write(writer, toCreate('/lock'))
    let holder = 0
    const changeHolder = () => {
      const acl = readable(++holder % 200)
      return write(writer, toMulti([toDelete('/lock'), toCreate('/lock', String(holder), 0, acl)]))
    }

    await expectExact(changeHolder, { limits: { maxRounds: 5 } })
  })

  test('names a znode whose ACL is set again and again', async () => {
    await write(writer, toCreate('/restless'))

    const copied = await copy(type => (type === 'cut' ? write(writer, toSetAcl('/restless', readable(3))) : undefined))

    expect(copied.unproven).toEqual(['/restless'])
  })

  test('counts the znodes that were deleted before their ACL was checked', async () => {
    await write(writer, toCreate('/brief'))
    const elsewhere = once('acls', () => write(writer, toSet('/', 'busy')))
    let hasCut = false
    const remove = once('sync', () => write(writer, toDelete('/brief')))

    const copied = await expectExact((type, ...rest) => {
      hasCut ||= type === 'cut'
      return hasCut ? remove(type, ...rest) : elsewhere(type, ...rest)
    })

    expect(copied.uncheckedCount).toBe(1)
  })

  test.each([
    ['alone', []],
    ['with a change of its parent', [toSet('/secrets', 'changed')]],
  ])('fails if an unreadable znode is created during it, %s', async (_how, more) => {
    await write(writer, toCreate('/secrets'))
    try {
      const creating = once('cut', () => write(writer, toCreate('/secrets/new', '', 0, hidden), ...more))

      await expect(copy(creating)).rejects.toThrow("/secrets/new can't be read")
    } finally {
      await write(writer, toMulti([toDelete('/secrets/new'), toDelete('/secrets')]))
    }
  })

  test('fails if the server masks the digest in an ACL', async () => {
    await write(writer, toCreate('/masked', '', 0, [...hidden, { perms: 1, scheme: 'world', id: 'anyone' }]))
    try {
      await expect(copy(() => undefined)).rejects.toThrow("the ACL of /masked can't be read whole")
    } finally {
      await write(writer, toDelete('/masked'))
    }
  })

  test.each(['watch', 'acls', 'data', 'cut', 'audit'] as const)(
    'gives no copy if the connection is lost at the step %s',
    async type => {
      const lose = once(type, line => void line.destroy())
      const busy = once('sync', () => write(writer, toSet('/', 'busy')))

      await expect(copy((...packet) => lose(...packet) ?? busy(...packet))).rejects.toThrow(
        ZookeeperConnectionLostError,
      )
    },
  )

  test('reads again instead, if the server does not know the request for a watch', async () => {
    const unknownType = 999

    const copied = await copy((type, packet) => void (type === 'watch' && packet.writeInt32BE(unknownType, typeOffset)))

    expect([copied.method, copied.claim.claim, await differences(copied)]).toEqual(['reread', 'exact', []])
  })

  test('is exact below a chroot, and fails if that is missing', async () => {
    const load = new WriteLoad(writer, '/chroot', 50, 4)
    await load.fill()

    const { lines, claim } = await copy(() => load.step(3), { chroot: '/chroot' })

    const moved = lines.map(line => line.replace(/^\{"path":"\/("?)/, (_, end) => `{"path":"/chroot${end || '/'}`))
    expect(claim.claim).toBe('exact')
    expect((await differences({ lines: moved })).filter(path => path.startsWith('/chroot'))).toEqual([])
    await expect(copy(() => undefined, { chroot: '/missing' })).rejects.toThrow('/missing does not exist')
  })

  // The larger trees come last, because every later copy would read them too.
  test('is exact with random writes before every packet, also if few znodes fit in one request', async () => {
    const load = new WriteLoad(writer, '/random', 150, 1)
    await load.fill()

    for (const maxZnodesAtOnce of [2000, 2000, 2000, 12, 3, 0])
      await expectExact(() => load.step(load.random(7)), { limits: { maxZnodesAtOnce } })
  })

  test('needs little more than one request for each small znode', async () => {
    const paths = Array.from({ length: 2000 }, (_, at) => `/many/${at}`)
    await write(writer, toCreate('/many'), ...paths.map(path => toCreate(path, 'small')))
    const busy = once('acls', () => write(writer, toSet('/many', 'busy')))
    let requests = 0

    const { znodes } = await copy(
      (step, packet, line) => {
        for (let at = 0; at < packet.length; at += 4 + packet.readInt32BE(at)) requests++
        return busy(step, packet, line)
      },
      { chroot: '/many' },
    )

    expect(znodes).toBe(2001)
    expect(requests).toBeLessThan(2200)
    await write(writer, ...paths.map(toDelete))
  })

  test('is exact while a client writes as fast as the server answers', async () => {
    const load = new WriteLoad(writer, '/running', 500, 2)
    await load.fill()
    let isStopped = false
    const writing = (async () => {
      while (!isStopped) await load.step(2)
    })()

    const copies = [await copy(() => undefined), await copy(() => undefined)]

    isStopped = true
    await writing
    expect(load.accepted).toBeGreaterThan(0)
    for (const each of copies) expect([each.claim.claim, await differences(each)]).toEqual(['exact', []])
  })
})
