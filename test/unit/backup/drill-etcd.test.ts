// The drill of etcd with a real etcd, on this machine and on a master that is a folder.
// @module-tag heavy
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { runEtcdDrill } from '../../../src/backup/verify/drill-etcd.ts'
import { etcdMissing, etcdPrograms } from '../../lab/etcd-programs.ts'
import { unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { etcdMasters } from '../operations/restore/databases/etcd-masters.ts'

async function setUp() {
  const cluster = etcdMasters(1)
  await cluster.start()
  for (const key of ['/z', '/ä', '/a', '/gone']) cluster.etcdctl('m1', ['put', key, `two\nlines of ${key}`])
  cluster.etcdctl('m1', ['del', '/gone'])
  const [programs, temporary] = [scratch(), scratch()]
  for (const [name, path] of Object.entries(etcdPrograms())) symlinkSync(path, join(programs, `real-${name}`))
  const install = (name: string, body = `exec real-${name} "$@"`) =>
    writeFileSync(join(programs, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 })
  for (const name of ['etcd', 'etcdctl']) install(name)
  vi.stubEnv('PATH', `${programs}:${process.env.PATH}`)
  vi.stubEnv('TMPDIR', temporary)
  const drill = (node?: string, snapshot = cluster.snapshot(), snapshotBytes = snapshot.length) =>
    runEtcdDrill(cluster.ctx, { node, snapshotBytes, readSnapshot: async () => snapshot })
  return { ...cluster, drill, install, programs, temporary }
}

afterEach(() => void vi.unstubAllEnvs())

describe('a drill of etcd', unless(etcdMissing()), () => {
  test('loads the snapshot without a port, ignores the settings of a real etcd, and leaves nothing', async () => {
    const { drill, install, programs, temporary, master } = await setUp()
    install('etcd', `echo "$@" >>${programs}/arguments; exec real-etcd "$@"`)
    vi.stubEnv('ETCDCTL_ENDPOINTS', `http://${master('m1').address}:2379`)

    expect(await drill()).toMatchObject({ is: 'loaded', place: 'on this host', keys: 3, revision: 6 })
    expect(await drill('m1')).toEqual({
      is: 'loaded',
      place: 'on m1',
      version: expect.stringMatching(/^3\./),
      keys: 3,
      revision: 6,
    })

    const { stdout } = await master('m1').sh(`grep -o 'listen-[a-z-]*=[a-z]*' ${programs}/arguments`)
    expect(stdout).toBe('listen-peer-urls=unix\nlisten-client-urls=unix\n')
    expect(readdirSync(temporary)).toEqual([])
  })

  test('fails for a snapshot that has the right digest and is no database, and if etcd serves other data', async () => {
    const { drill, install } = await setUp()
    const pages = Buffer.alloc(8192)

    const empty = await drill(undefined, Buffer.concat([pages, createHash('sha256').update(pages).digest()]))
    install('etcdctl', 'case $* in *--from-key*) real-etcdctl "$@" | sed s/two/one/;; *) exec real-etcdctl "$@";; esac')

    expect(empty).toMatchObject({ is: 'failed', why: expect.stringContaining('no valid meta page') })
    expect(await drill()).toMatchObject({ is: 'failed', why: expect.stringContaining('other keys or values') })
  })

  test('says why it proved nothing, without blaming the backup', async () => {
    const { drill, install, etcdctl, snapshot, temporary } = await setUp()
    const open = snapshot()
    const why = async (...args: Parameters<typeof drill>) => {
      const result = await drill(...args)
      return result.is === 'skipped' && result.why
    }
    etcdctl('m1', ['user', 'add', 'root:test'])
    etcdctl('m1', ['auth', 'enable'])
    const locked = join(scratch(), 'locked.db')
    etcdctl('m1', ['--user=root:test', 'snapshot', 'save', locked])

    expect(await why(undefined, readFileSync(locked))).toContain('only after a login')
    expect(await why(undefined, open, 2 ** 50)).toContain('KiB free')
    install('etcd', '[ "$1" != --version ] || exec real-etcd --version; echo "too many open files"; exit 1')
    expect(await why(undefined, open)).toBe('etcd does not serve: too many open files')
    install('etcd', 'exit 127')
    expect(await why(undefined, open)).toBe('etcd and etcdctl are not installed there')
    expect(readdirSync(temporary).filter(name => name.startsWith('dcosctl-etcd'))).toEqual([])
  })
})
