// A batch client with a chroot, on a real server: a second client without one says what really happened.
// @module-tag slow

import { describe, expect, test } from 'vitest'
import { opCodes, writeAcl } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { statBytes } from '../../../../../src/clients/zookeeper/batch/stat.ts'
import { dumpAllZnodesThroughApi } from '../../../../../src/clients/zookeeper/walk/copy-znodes.ts'
import { parseZnodeApiDump } from '../../../../../src/clients/zookeeper/walk/read-znodes.ts'
import { DesiredSubtreeBuilder } from '../../../../../src/operations/restore/subtree/desired-subtree.ts'
import { unless } from '../../../../utils/needs.ts'
import {
  create,
  held,
  mirror,
  open,
  realServer,
  restored,
  znode,
} from '../../../operations/restore/subtree/real-tree.ts'
import { ensembleUnavailable } from '../ensemble.ts'

const sequential = 2

describe('a batch client with a chroot', unless(ensembleUnavailable), () => {
  const server = realServer()

  async function openBelow(chroot: string) {
    const outside = await server.pipe()
    await create(outside, Buffer.from(chroot).toString('latin1'))
    return { outside, inside: await server.pipe(undefined, chroot) }
  }

  test('creates below it, and is told the names without it', async () => {
    const { outside, inside } = await openBelow('/nämes')

    const alone = await create(inside, '/n', null, sequential)
    const multi = await inside.call(opCodes.multi, 'multi', to => {
      to.int(opCodes.setData).boolean(false).int(-1).string('/').buffer(Buffer.from('top')).int(-1)
      writeAcl(to.int(opCodes.create).boolean(false).int(-1).string('/n').buffer(null), open).int(sequential)
      to.int(-1).boolean(true).int(-1)
    })

    const multiHeaderBytes = 9
    multi.pos += multiHeaderBytes + statBytes + multiHeaderBytes
    expect([alone, multi.string()]).toEqual(['/n0000000000', '/n0000000001'])
    const top = Buffer.from('/nämes').toString('latin1')
    const tree = await held(outside, top)
    expect([...tree.keys()].sort()).toEqual([top, `${top}/n0000000000`, `${top}/n0000000001`])
    expect(tree.get(top)?.data).toBe(btoa('top'))
  })

  test('hears of changes below it, and of no others', async () => {
    const { outside, inside } = await openBelow('/events')
    const heard: string[] = []
    inside.onWatchEvent = (_type, path) => heard.push(path)
    await inside.call(opCodes.addWatch, 'watch', to => to.string('/').int(1))

    await create(outside, '/events-too')
    await create(outside, '/events/a')
    await outside.call(opCodes.setData, 'set', to => to.string('/events').buffer(null).int(-1))
    await inside.sync()

    expect(heard).toEqual(['/a', '/'])
  })

  test('copies and mirrors its /zookeeper like any znode, and leaves its lock and the rest alone', async () => {
    const { outside, inside } = await openBelow('/app')
    for (const path of ['/beside', '/app/dcosctl', '/app/zookeeper', '/app/zookeeper/extra'])
      await create(outside, path)
    const wanted = new DesiredSubtreeBuilder('/', '/', '/app')
    for (const path of ['/', '/zookeeper']) wanted.add(znode(path))
    wanted.add(znode('/zookeeper/config', { createdCount: 3 }))

    await restored(inside, wanted.result(), mirror)

    const tree = await held(outside, '/')
    expect([...tree.keys()].filter(path => /^\/(app|beside)/.test(path)).sort()).toEqual([
      '/app',
      '/app/dcosctl',
      '/app/zookeeper',
      '/app/zookeeper/config',
      '/beside',
    ])
    expect(tree.get('/app/zookeeper/config')?.next).toBe(3)
    const copied: string[] = []
    const copy = await dumpAllZnodesThroughApi(work => work(inside), new AbortController().signal)
    await parseZnodeApiDump(copy.bytes(), ({ path }) => copied.push(path))
    expect(copied.sort()).toEqual(['/', '/zookeeper', '/zookeeper/config'])
  })

  test('sends no request whose paths it does not know', async () => {
    const { inside } = await openBelow('/unknown')
    const getEphemerals = 103

    await expect(inside.call(getEphemerals, 'list', to => to.string('/'))).rejects.toThrow('below a chroot')
    expect(await create(inside, '/after')).toBe('/after')
  })
})
