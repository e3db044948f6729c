// A sharp loss on a real ZooKeeper, as the commands of two hosts with one store report it.
// @module-tag heavy
import { execFile } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { opCodes } from '../../../../src/clients/zookeeper/batch/protocol.ts'
import { countLastingZnodes } from '../../../../src/clients/zookeeper/walk/count-znodes.ts'
import { launcher } from '../../../utils/launcher.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { hasKeyAlready } from '../../../utils/signing.ts'
import { ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { create, realServer } from '../../operations/restore/subtree/real-tree.ts'

describe('a loss', unless(ensembleUnavailable), () => {
  const server = realServer()
  let siteCount = 0

  /** Has 100 znodes in a chroot, and `/app` above them. */
  async function openSite() {
    const [folder, chroot] = [scratch(), `/site${++siteCount}`]
    await create(await server.pipe(), chroot)
    const zookeeper = await server.pipe(undefined, chroot)
    const paths = Array.from({ length: 100 }, (_, index) => `/app/n${index}`)
    await Promise.all(['/app', ...paths].map(path => create(zookeeper, path)))
    const file = {
      kind: 'zookeeper',
      cluster: { name: 'zk', id: 'aa11bb22-0000-4000-8000-00000000cafe' },
      connect: `127.0.0.1:${server.member.port}${chroot}`,
      store: { directory: join(folder, 'store') },
      encryption: 'none',
    }
    mkdirSync(file.store.directory)
    writeFileSync(join(folder, 'dcosctl.yaml'), JSON.stringify(file))
    function openHost(name: string) {
      const env = { PATH: process.env.PATH, HOME: folder, XDG_STATE_HOME: join(folder, name) }
      hasKeyAlready(env.XDG_STATE_HOME)
      return (line: string) =>
        new Promise<{ exit: unknown; stdout: string; says: string }>(resolve =>
          execFile(launcher, line.split(' '), { env, cwd: folder }, (error, stdout, stderr) =>
            resolve({ exit: error?.code ?? 0, stdout, says: (stdout + stderr).replaceAll(/\s+/g, ' ') }),
          ),
        )
    }
    const [cron, desk] = [openHost('cron'), openHost('desk')]
    const remove = (from: number, to: number) =>
      Promise.all(
        paths.slice(from, to).map(path => zookeeper.call(opCodes.delete, path, body => body.string(path).int(-1))),
      )
    const backUp = async (): Promise<string> => JSON.parse((await cron('backup --json')).stdout).run
    return { chroot, zookeeper, cron, desk, remove, backUp }
  }

  const failed = (text: string) => ({ exit: 3, says: expect.stringContaining(text) })

  test('is an error everywhere, until a person accepts it', async () => {
    const { cron, desk, remove, backUp } = await openSite()
    const full = await backUp()
    await remove(0, 90)
    const loss = `11 znodes, down from 101 in ${full}`

    expect(await desk('check')).toMatchObject(failed(loss))
    await backUp()
    expect(await cron('backup --unattended')).toMatchObject(failed(loss))
    expect(await desk('backup verify')).toMatchObject(failed(loss))
    expect(await desk('restore latest --only zookeeper --plan')).toMatchObject({
      exit: 10,
      says: expect.stringContaining(`dcosctl restore ${full} --only zookeeper`),
    })
    expect(await cron('backup --unattended --accept loss --reason always')).toMatchObject({ exit: 2 })

    expect(await desk('backup --accept loss --reason meant')).toMatchObject({ exit: 0 })
    for (const line of ['check', 'backup --unattended', 'backup verify --all'])
      expect(await cron(line)).toMatchObject({ exit: 0 })
  })

  test('ends with a restore, also with one of a smaller tree, and the next one counts again', async () => {
    const { cron, desk, remove, backUp } = await openSite()
    const full = await backUp()
    await remove(0, 70)
    const small = await backUp()

    expect(await desk(`restore ${full} --only path:/app --confirm zk`)).toMatchObject({ exit: 0 })
    expect(await cron('check')).toMatchObject({ exit: 0 })
    await backUp()
    expect(await desk(`restore ${small} --only path:/app --how mirror --confirm zk`)).toMatchObject({
      exit: 0,
      says: expect.stringContaining('counts as normal: 31 znodes'),
    })
    expect(await cron('check')).toMatchObject({ exit: 0 })
    await remove(70, 95)
    expect(await cron('backup')).toMatchObject(failed('6 znodes, down from 31 after the last restore'))
  })

  test('is not made by sessions that end, nor hidden by those that live', async () => {
    const { chroot, cron, remove, backUp } = await openSite()
    const openSession = async (parent: string) => {
      const session = await server.pipe(undefined, chroot)
      const locks = Array.from({ length: 300 }, (_, index) => `${parent}${index}`)
      await Promise.all(locks.map(path => create(session, path, null, 1)))
      return session
    }
    const first = await openSession('/app/first')
    await backUp()
    await first.close()
    for (const line of ['check', 'backup']) expect(await cron(line)).toMatchObject({ exit: 0 })

    await openSession('/app/second')
    await backUp()
    await remove(0, 90)
    for (const line of ['check', 'backup']) expect(await cron(line)).toMatchObject(failed('11 znodes, down from 100'))
  })

  test('is not hidden by new sessions, nor ended by the restore of another path', async () => {
    const { chroot, zookeeper, cron, desk, remove, backUp } = await openSite()
    await create(zookeeper, '/other')
    const full = await backUp()
    await remove(0, 90)
    await zookeeper.call(opCodes.delete, '/other', body => body.string('/other').int(-1))
    const session = await server.pipe(undefined, chroot)
    await Promise.all(Array.from({ length: 300 }, (_, index) => create(session, `/app/lock${index}`, null, 1)))

    expect(await desk('check')).toMatchObject(failed('11 znodes, down from 102'))
    expect(await desk(`restore ${full} --only path:/other --confirm zk`)).toMatchObject({ exit: 0 })
    expect(await cron('backup')).toMatchObject(failed('12 znodes, down from 102'))
  })

  test('shows if none of the top-level znodes is left, however many others there are', async () => {
    const { zookeeper, cron, remove, backUp } = await openSite()
    const full = await backUp()
    await remove(0, 100)
    await zookeeper.call(opCodes.delete, '/app', body => body.string('/app').int(-1))
    await Promise.all(
      ['/junk', ...Array.from({ length: 90 }, (_, index) => `/junk/${index}`)].map(path => create(zookeeper, path)),
    )

    for (const line of ['check', 'backup'])
      expect(await cron(line)).toMatchObject(failed(`none of the top-level znodes that there were in ${full}`))
  })

  test('is not concluded from a walk that has stopped early', async () => {
    const { zookeeper } = await openSite()

    expect(await countLastingZnodes(zookeeper, 1000, 1000)).toMatchObject({ lasting: 101, isComplete: true })
    expect(await countLastingZnodes(zookeeper, 1000, 2)).toMatchObject({ isComplete: false })
  })
})
