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
        new Promise<{ exit: unknown; stdout: string; message: string }>(resolve =>
          execFile(launcher, line.split(' '), { env, cwd: folder }, (error, stdout, stderr) =>
            resolve({ exit: error?.code ?? 0, stdout, message: (stdout + stderr).replaceAll(/\s+/g, ' ') }),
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

  const failed = (text: string) => ({ exit: 3, message: expect.stringContaining(text) })

  test('is an error everywhere, until a person accepts it', async () => {
    const { cron, desk, remove, backUp } = await openSite()
    const full = await backUp()
    await remove(0, 90)
    const loss = `11 znodes in /app, down from 101 in ${full}`

    expect(await desk('check')).toMatchObject(failed(loss))
    await backUp()
    expect(await cron('backup --unattended')).toMatchObject(failed(loss))
    expect(await desk('backup verify')).toMatchObject(failed(loss))
    expect(await desk('restore latest --only zookeeper --plan')).toMatchObject({
      exit: 10,
      message: expect.stringContaining(`dcosctl restore ${full} --only zookeeper`),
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
      message: expect.stringContaining('counts as normal: 31 znodes'),
    })
    expect(await cron('check')).toMatchObject({ exit: 0 })
    await remove(70, 95)
    expect(await cron('backup')).toMatchObject(failed('6 znodes in /app, down from 31 after the last restore'))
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
    for (const line of ['check', 'backup'])
      expect(await cron(line)).toMatchObject(failed('11 znodes in /app, down from 100'))
  })

  test('is not hidden by new sessions, nor ended by the restore of another path', async () => {
    const { chroot, zookeeper, cron, desk, remove, backUp } = await openSite()
    await create(zookeeper, '/other')
    const full = await backUp()
    await remove(0, 90)
    await zookeeper.call(opCodes.delete, '/other', body => body.string('/other').int(-1))
    const session = await server.pipe(undefined, chroot)
    await Promise.all(Array.from({ length: 300 }, (_, index) => create(session, `/app/lock${index}`, null, 1)))

    expect(await desk('check')).toMatchObject(failed('11 znodes in /app, down from 101'))
    expect(await desk(`restore ${full} --only path:/other --confirm zk`)).toMatchObject({ exit: 0 })
    expect(await cron('backup')).toMatchObject(failed('11 znodes in /app, down from 101'))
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
      expect(await cron(line)).toMatchObject(failed(`0 znodes in /app, down from 101 in ${full}`))
  })

  test('is not ended by a copy, and the deletion of that is none', async () => {
    const { zookeeper, cron, desk, remove, backUp } = await openSite()
    const full = await backUp()
    await remove(0, 90)

    expect(await desk(`restore ${full} --only path:/app --into /copy --confirm zk`)).toMatchObject({ exit: 0 })
    expect(await cron('check')).toMatchObject(failed('11 znodes in /app'))
    expect(await desk('backup --accept loss --reason meant')).toMatchObject({ exit: 0 })
    const copied = [...Array.from({ length: 100 }, (_, index) => `/copy/n${index}`), '/copy']
    await Promise.all(copied.map(path => zookeeper.call(opCodes.delete, path, body => body.string(path).int(-1))))
    expect(await cron('backup')).toMatchObject({ exit: 0 })
  })

  test('is not made by a queue that drains, nor by containers that have been emptied', async () => {
    const { zookeeper, cron, backUp } = await openSite()
    const remove = (path: string) => zookeeper.call(opCodes.delete, path, body => body.string(path).int(-1))
    const numbers = Array.from({ length: 200 }, (_, index) => String(index).padStart(10, '0'))
    const [entries, locks] = [numbers.map(n => `/app/n0/entry-${n}`), numbers.map(n => `/app/n1/${n}-lock`)]
    await Promise.all(
      [...entries, ...locks, ...locks.map(lock => `${lock}/a`)].map(path => create(zookeeper, path, null)),
    )
    await Promise.all(locks.map(lock => remove(`${lock}/a`)))
    const busy = await backUp()

    await Promise.all(entries.map(remove))
    expect((await cron(`backup diff ${busy}`)).message).not.toContain('dcosctl restore')
    await Promise.all(locks.map(remove))
    expect(await cron('backup')).toMatchObject({ exit: 0, message: expect.not.stringContaining('doubtful') })
  })

  test('is seen in a small application beside one that is too large to be walked', async () => {
    const { zookeeper } = await openSite()
    await Promise.all(['/small', '/small/a'].map(path => create(zookeeper, path)))

    const whole = await countLastingZnodes(zookeeper, 1000)
    const partial = await countLastingZnodes(zookeeper, 20, ['/app/n7', '/app/gone'])

    expect([whole?.tree.counts.lastingZnodes, whole?.unfinished]).toEqual([103, new Set()])
    expect(partial?.unfinished).toEqual(new Set(['/app']))
    expect(['/small/a', '/app/n7', '/app/gone'].map(path => partial?.tree.has(path))).toEqual([true, true, false])
  })
})
