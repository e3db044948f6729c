// Docker's network and Calico's units after a restore: a real etcd on loopback, and a ZooKeeper of one znode.
// @module-tag heavy
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import { describe, expect, test, vi } from 'vitest'
import { openEtcdSource, readV2KeysFromEtcdArchive } from '../../../../../src/backup/objects/etcd.ts'
import { calicoEnabledFile } from '../../../../../src/cluster/dcos/calico.ts'
import { parseEtcdV2Keys } from '../../../../../src/formats/etcd/v2-keys.ts'
import { restartCalicoHandler } from '../../../../../src/operations/restore/etcd/calico.ts'
import { calicoNetworkCheck } from '../../../../../src/operations/restore/etcd/calico-network-gate.ts'
import { planEtcdRestore } from '../../../../../src/operations/restore/etcd/plan-etcd.ts'
import { restoreEtcdV2KeysHandler } from '../../../../../src/operations/restore/etcd/restore-v2-keys.ts'
import { bytesToStream, readStreamToBuffer } from '../../../../../src/store/bytes.ts'
import { etcdMissing } from '../../../../lab/etcd-programs.ts'
import { gateContextOf } from '../../../../utils/contexts.ts'
import fc from '../../../../utils/fast-check.ts'
import { unless } from '../../../../utils/needs.ts'
import { tarOf } from '../../../store/sample-backup.ts'
import { contextOf } from '../swap/swap-masters.ts'
import { archiveOf, etcdMasters } from './etcd-masters.ts'
import { optionsFor } from './folder-masters.ts'

const znode = vi.hoisted(() => ({ createdBy: undefined as string | undefined }))
vi.mock('../../../../../src/cluster/discovery/zookeeper/zookeeper-session.ts', async original => ({
  ...(await original<object>()),
  withZookeeperSession: (_: unknown, work: (session: object) => unknown) =>
    work({
      exists: async () => (znode.createdBy === undefined ? undefined : {}),
      async multi([{ data }]: [{ data: Buffer }]) {
        znode.createdBy = data.toString()
      },
    }),
}))

const step = contextOf(1)
const network = '/docker/network/v1.0/network/1f'

async function withCalico() {
  const cluster = etcdMasters(1)
  await cluster.start()
  const m1 = cluster.master('m1')
  m1.write(calicoEnabledFile, '')
  m1.write('/run/dcos/units/dcos-calico-felix', 'active')
  const url = `http://${m1.address}:2379/v2/keys`
  return {
    ...cluster,
    m1,
    put: (key: string, form: Record<string, string>) =>
      fetch(url + key, { method: 'PUT', body: new URLSearchParams(form) }),
    remove: (key: string) => fetch(`${url + key}?recursive=true`, { method: 'DELETE' }),
    list: async () => parseEtcdV2Keys(await (await fetch(`${url}/?recursive=true&sorted=true`)).text()),
    restart: () => restartCalicoHandler.perform({ type: 'restart-calico', node: 'm1' }, cluster.ctx, step),
    check: () =>
      calicoNetworkCheck({ type: 'calico-network', node: 'm1' }, cluster.ctx, gateContextOf({ signal: step.signal })),
  }
}

type Cluster = Awaited<ReturnType<typeof withCalico>>

async function prepareExport(ctx: Cluster['ctx'], m1: Cluster['m1'], snapshot: Buffer): Promise<void> {
  writeFileSync(m1.path('/var/lib/etcd_snapshot.db'), snapshot)
  m1.program('/opt/mesosphere/bin/dcos-etcdctl', 'tar -czf "$2" -C /var/lib/ etcd_snapshot.db')
  m1.program('/opt/mesosphere/bin/getent', '')
  const host = await ctx.hosts.host('m1')
  vi.spyOn(host, 'stream').mockImplementation(async (script, options) => {
    await host.run(`exec >/var/lib/archive\n${script}`, { ...options, timeoutMs: 0 })
    return Readable.from([readFileSync(m1.path('/var/lib/archive'))])
  })
}

describe('with a real etcd', unless(etcdMissing()), () => {
  test('a backup has the keys of the v2 API, and a restore writes those that are missing', async () => {
    const { ctx, m1, put, remove, list, snapshot, backUp } = await withCalico()
    await put(network, { value: '{"name":"calico"}' })
    await put('/odd/a%20b%3F%26%5B%C3%BC%5D', { value: `two\nlines & $(x) '+%` })
    await put('/odd/empty', { dir: 'true' })
    await put('/odd/blank', { value: '' })
    const kept = await list()
    await put('/odd/lease', { value: 'x', ttl: '600' })
    await prepareExport(ctx, m1, snapshot())
    const { plain } = await openEtcdSource(ctx, { from: 'm1' } as never, step.signal, step.run)
    const plan = await planEtcdRestore(
      ctx,
      await backUp('etcd', await readStreamToBuffer(plain, 2 ** 24)),
      optionsFor('etcd'),
    )
    const [part] = plan.stages.at(-1)?.parts ?? []
    if (part?.kind !== 'step' || part.action.type !== 'restore-etcd-v2-keys')
      throw new Error('The plan lacks the step.')
    await remove('/odd')

    expect(await restoreEtcdV2KeysHandler.perform(part.action, ctx, step)).toBe('4 keys')
    expect(await list()).toEqual(kept)

    await put(network, { value: 'newer' })
    await restoreEtcdV2KeysHandler.perform(part.action, ctx, step)
    expect(await list()).toContainEqual({ key: network, value: 'newer' })
  })

  test('a backup warns if it lacks the keys of the v2 API, but only where Calico is on', async () => {
    const { ctx, m1, snapshot } = await withCalico()
    await prepareExport(ctx, m1, snapshot())
    async function listWarnings() {
      const { plain, content } = await openEtcdSource(ctx, { from: 'm1' } as never, step.signal, step.run)
      await readStreamToBuffer(plain, 2 ** 24)
      const facts = content()
      return ('warnings' in facts && facts.warnings) || []
    }
    expect(await listWarnings()).toEqual([])

    await m1.sh('systemctl stop dcos-etcd')
    expect(await listWarnings()).toEqual([expect.stringContaining("Docker's network calico gets a new id")])

    rmSync(m1.path(calicoEnabledFile))
    expect(await listWarnings()).toEqual([])
  })

  test('an agent may create the network again only if it is missing', async () => {
    const { put, remove, restart, check } = await withCalico()
    znode.createdBy = 'a1'
    await put(network, { value: '{"name":"calico"}' })
    await restart()
    expect([znode.createdBy, await check()]).toMatchObject(['a1', { passed: true }])

    await remove('/docker')
    await restart()
    expect([znode.createdBy, await check()]).toMatchObject(['', { passed: false }])

    znode.createdBy = undefined
    expect(await check()).toMatchObject({ passed: true, observed: 'it never had one' })
  })

  test('only running units are restarted, and agents out of reach are named', async () => {
    const { m1, restart } = await withCalico()

    expect(await restart()).toBe('on 1 node; NOT on a1, a2, a3: restart it there')
    expect(m1.read('/run/dcos/units/log').match(/^restart .*/gm)).toEqual(['restart dcos-calico-felix'])

    await m1.sh(`rm ${calicoEnabledFile}`)
    expect(await restart()).toBe('Calico is turned off')
  })
})

test('an archive of DC/OS has no keys of the v2 API, and a key must not lead out of them', async () => {
  const leadsOut = Buffer.from('{"node":{"nodes":[{"key":"/../members","value":"secret"}]}}')
  const archive = gzipSync(await readStreamToBuffer(tarOf({ 'etcd_v2_keys.json': leadsOut }), 2 ** 20))

  expect(await readV2KeysFromEtcdArchive(bytesToStream(await archiveOf(Buffer.from('x'))))).toEqual([])
  await expect(readV2KeysFromEtcdArchive(bytesToStream(archive))).rejects.toThrow(
    /^etcd_v2_keys.json .* no list of keys$/,
  )
})

test('any other JSON is no list of keys', async () => {
  await fc.assert(fc.property(fc.json(), text => parseEtcdV2Keys(text) === undefined))
})
