// Breaks one thing at a time, runs the line that cron runs on a real ZooKeeper, and looks at all that reports the result.
// @module-tag heavy
import { once } from 'node:events'
import { appendFileSync, chmodSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect, createServer as createTcpServer } from 'node:net'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { realServer } from '../../operations/restore/subtree/real-tree.ts'
import { openNightSite, type Site, useLockedBucket } from './night-site.ts'

describe('a night', unless(ensembleUnavailable), () => {
  const server = realServer()
  const openSite = () => openNightSite(server)

  interface Row {
    readonly broken: string
    breakIt(site: Site): unknown
    readonly exit: number
    /** On stderr. Without it, the night is silent. */
    readonly message?: RegExp
    readonly isTaken?: false
    /** The next night is silent, and `status` still has the warning. */
    readonly stands?: true
  }

  const rows: readonly Row[] = [
    { broken: 'nothing', breakIt: () => {}, exit: 0 },
    { broken: 'nothing, in a tree that has always been empty', breakIt: site => site.empty(), exit: 0 },
    {
      broken: 'the data, which is gone',
      breakIt: site =>
        site
          .night()
          .then(site.empty)
          .then(() => site.night()),
      exit: 3,
      message: /is suspect: it holds no znode/,
    },
    {
      broken: 'the data, of which only a new ephemeral znode is left',
      async breakIt(site) {
        await site.night().then(site.empty)
        await site.addEphemeral()
      },
      exit: 3,
      message: /is suspect: it holds no znode/,
    },
    {
      broken: "the signing key's mode",
      breakIt: site => chmodSync(site.path('state/dcosctl/signing-key'), 0o640),
      exit: 3,
      message: /does not count: not signed/,
    },
    {
      broken: 'nothing, before the first key',
      breakIt: site => rmSync(site.path('state/dcosctl/signing-key')),
      exit: 0,
    },
    {
      broken: 'the signing key, which is gone',
      breakIt: site => site.night().then(() => rmSync(site.path('state/dcosctl/signing-key'))),
      exit: 0,
      message: /now has a key/,
    },
    {
      broken: "the file with the webhook's address",
      breakIt: site => Object.assign(site.file.notify.webhook, { url: { file: site.path('gone') }, on: ['failure'] }),
      exit: 0,
      message: /A failure could not be reported/,
      stands: true,
    },
    { broken: 'deleting in the bucket', breakIt: useLockedBucket, exit: 0, message: /did not delete/, stands: true },
    {
      broken: 'the chroot',
      breakIt: site => Object.assign(site.file, { connect: `${site.file.connect}-typo` }),
      exit: 10,
      message: /does not exist/,
      isTaken: false,
    },
  ]

  test.each(rows)(
    'with $broken broken ends with $exit everywhere',
    async ({ breakIt, exit, message, isTaken, stands }) => {
      const site = await openSite()
      await breakIt(site)
      const [countBefore, startSeconds] = [site.countBackups(), Date.now() / 1000]
      site.heard.length = 0

      const night = await site.night()

      expect(night).toEqual({ exit, stdout: '', stderr: message ? expect.anything() : '' })
      expect(night.stderr.replaceAll(/\s+/g, ' ')).toMatch(message ?? /^$/)
      expect(site.countBackups()).toBe(countBefore + (isTaken === false ? 0 : 1))
      const pings = site.heard.map(({ url }) => url).filter(url => url.startsWith('/ping'))
      expect(pings).toEqual(['/ping/start', exit === 0 ? '/ping' : '/ping/fail'])
      expect([site.metric('last_exit_code'), site.metric('last_failed')]).toEqual([exit, Number(exit !== 0)])
      expect(site.metric('newest_good_timestamp_seconds') >= startSeconds).toBe(exit === 0)
      expect(site.metric('newest_good_timestamp_seconds')).not.toBeNaN()
      if (exit === 0) expect(site.metric('last_warnings')).toBe(message ? 1 : 0)
      if (typeof site.file.notify.webhook.url === 'string')
        expect(JSON.parse(site.heard.find(({ url }) => url === '/hook')?.body ?? '')).toMatchObject({ exit })
      if (isTaken === false) return
      const { restorable } = JSON.parse((await site.start('backup', 'list', '--json')).stdout)
      expect(restorable.at(-1).isGood).toBe(exit === 0)
      if (!stands) return
      const next = await site.night('--json')
      expect(next).toMatchObject({ exit: 0, stderr: '' })
      expect(JSON.parse(next.stdout).backupWarnings).toEqual([expect.stringMatching(message ?? '')])
      expect((await site.start('status')).stdout.replaceAll(/\s+/g, ' ')).toMatch(message ?? '')
    },
  )

  test('warns once of a textfile that can not be written, also after a script has seen that', async () => {
    const site = await openSite()
    site.file.notify.textfile = site.path('gone/zk.prom')
    await site.start('backup', '--json')

    expect((await site.night()).stderr.match(/Warning: the textfile/g)).toHaveLength(1)
    expect(await site.night()).toEqual({ exit: 0, stdout: '', stderr: '' })
  })

  test('that has failed shows in the status, and a chroot is not compared with the whole server', async () => {
    const site = await openSite()
    await site.night().then(site.empty)
    expect((await site.night()).stderr).toContain('dcosctl backup diff 20')

    expect((await site.start('status')).stdout).toContain('The last backup from this host ended with exit 3')
    expect((await site.start('check', 'znodes-lost')).stdout).toContain('ZooKeeper has 0 znodes, down from 3')
  })

  test('of an emptied tree fails also if the earlier backups are in another store', async () => {
    const site = await openSite()
    const [store, old] = [site.file.store, { directory: scratch() }]
    site.file.store = old
    await site.night().then(site.empty)
    Object.assign(site.file, { store, copies: { old } })

    const { exit, stderr } = await site.night()

    expect(exit).toBe(3)
    expect(stderr.replaceAll(/\s+/g, ' ')).toMatch(
      /no znode of an application, unlike \S+ in store old.*diff --store old/,
    )
  })

  test('with an unusable key does not report that there is no good backup', async () => {
    const site = await openSite()
    await site.night()
    chmodSync(site.path('state/dcosctl/signing-key'), 0o640)
    await site.night()

    expect(JSON.parse(site.heard.findLast(({ url }) => url === '/hook')?.body ?? '')).not.toHaveProperty('newestGood')
    expect((await site.start('status')).stdout).toContain('chmod 600')
  })

  test('that is stopped while it waits for a quorum is reported as a failure', async () => {
    const site = await openSite()
    const noQuorum = createTcpServer(socket =>
      socket.on('error', () => {}).end('This ZooKeeper instance is not currently serving requests\n'),
    ).listen(0, '127.0.0.1')
    await once(noQuorum, 'listening')
    onTestFinished(() => void noQuorum.close())
    site.file.connect = `127.0.0.1:${(noQuorum.address() as { port: number }).port}`

    const night = site.night()
    await vi.waitUntil(() => site.heard.length > 0, hangLimitMs)
    night.child.kill('SIGTERM')

    expect(await night).toMatchObject({ exit: 130, stderr: expect.stringContaining('SIGTERM') })
    expect(site.heard.map(({ url }) => url).toSorted()).toEqual(['/hook', '/ping/fail', '/ping/start'])
    expect(site.metric('last_failed')).toBe(1)
  })

  test('that is stopped while it waits for --start-within is reported as a failure', async () => {
    const site = await openSite()

    const night = site.night('--start-within', '20h')
    // Node catches SIGHUP, the lowest bit, only once it has a listener.
    const isWaiting = () => /^SigCgt:.*[13579bdf]$/m.test(readFileSync(`/proc/${night.child.pid}/status`, 'utf8'))
    await vi.waitUntil(isWaiting, hangLimitMs)
    night.child.kill('SIGTERM')

    expect(await night).toMatchObject({ exit: 130, stderr: expect.stringContaining('--start-within') })
    expect(site.heard.map(({ url }) => url).toSorted()).toEqual(['/hook', '/ping/fail'])
    expect([site.metric('last_failed'), site.countBackups()]).toEqual([1, 0])
  })

  test('answers Ctrl-C in mid-copy at once, and keeps the backup', async () => {
    const site = await openSite()
    const [address = '', chroot] = site.file.connect.split('/')
    let answer: Promise<unknown[]> | undefined
    const relay = createTcpServer(near => {
      const far = connect(server.member.port, '127.0.0.1').on('error', () => {})
      far.pipe(near)
      near.on('error', () => {}).on('close', () => far.destroy())
      near.on('data', async (request: Buffer) => {
        if (!answer && request.includes(`/${chroot}/a`) && night.child.stderr) {
          answer = once(night.child.stderr, 'data')
          night.child.kill('SIGINT')
        }
        await answer
        far.write(request)
      })
    }).listen(0, '127.0.0.1')
    await once(relay, 'listening')
    onTestFinished(() => void relay.close())
    site.file.connect = site.file.connect.replace(address, `127.0.0.1:${(relay.address() as { port: number }).port}`)

    const night = site.start('backup')

    expect(await night).toMatchObject({
      exit: 130,
      stderr: expect.stringMatching(/^Stopping at the next safe point.*is complete, although you\sstopped\sit/s),
    })
    expect(site.countBackups()).toBe(1)
  })

  test('of an emptied tree still expires, and the last backup with znodes stays', async () => {
    const site = await openSite()
    Object.assign(site.file, { retention: { keep: { last: 1 } } })
    await site.night().then(site.empty)
    for (const _ of [1, 2]) await site.night()

    expect(await site.start('backup', 'prune', '--quiet')).toEqual({ exit: 0, stdout: '', stderr: '' })
    const { restorable } = JSON.parse((await site.start('backup', 'list', '--json')).stdout)
    expect(restorable.map(({ isGood }: { isGood: boolean }) => isGood)).toEqual([true, false])
  })

  test('fails in its trial too, which names all causes and writes nothing', async () => {
    const site = await openSite()
    expect(await site.night('--plan')).toMatchObject({ exit: 0, stderr: '' })
    expect(globSync('{store,state}/**/zk', { cwd: site.path('') })).toEqual([])
    site.file.notify.webhook.url = { file: site.path('gone') }
    // Not even root can make a folder below a file.
    appendFileSync(site.path('state/dcosctl/zk'), '')
    chmodSync(site.path('state/dcosctl/signing-key'), 0o640)

    const { exit, stderr } = await site.night('--plan')

    expect(exit).toBe(10)
    for (const cause of ['notify.webhook.url', 'may not write to', "can't sign"]) expect(stderr).toContain(cause)
  })

  test('in a bucket that takes no object fails only in the trial that writes', async () => {
    const site = await openSite()
    const double = await useLockedBucket(site)
    double.inject({ fault: { name: 'precondition-failed' }, on: 'PutObject' })

    expect(await site.night('--plan')).toMatchObject({ exit: 0 })
    expect(double.requests.map(({ operation }) => operation)).not.toContain('PutObject')
    expect(await site.night('--plan', '--probe-stores')).toMatchObject({
      exit: 10,
      stderr: expect.stringContaining("can't write"),
    })
  })

  test('is not verified by a key that does not open it', async () => {
    const { generateIdentity, identityToRecipient } = await import('age-encryption')
    const site = await openSite()
    Object.assign(site.file, { encryption: [await identityToRecipient(await generateIdentity())] })
    writeFileSync(site.path('other.key'), await generateIdentity(), { mode: 0o600 })
    await site.night()

    const [wrongKey, noKey, asked] = await Promise.all(
      [['--all', '--open', '--age-identity', 'other.key'], [], ['--level', 'decoded']].map(flags =>
        site.start('backup', 'verify', '--no-record', ...flags),
      ),
    )

    expect(wrongKey).toMatchObject({ exit: 3, stderr: expect.stringContaining('did not reach the level opened') })
    expect(wrongKey?.stdout).not.toContain('can be restored')
    expect([noKey?.exit, asked?.exit]).toEqual([0, 3])
  })
})
