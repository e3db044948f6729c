// The reader of etcd's snapshots, against what the real etcd says about the same data, and against damage.
// @module-tag slow
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { EtcdSnapshotDamageError } from '../../../../src/formats/etcd/bolt.ts'
import { summarizeEtcdSnapshot } from '../../../../src/formats/etcd/snapshot.ts'
import { etcdMissing } from '../../../lab/etcd-programs.ts'
import fc from '../../../utils/fast-check.ts'
import { unless } from '../../../utils/needs.ts'
import { etcdMasters, etcdRoot } from '../../operations/restore/databases/etcd-masters.ts'

async function realEtcd() {
  const cluster = etcdMasters(1)
  await cluster.start()
  const etcdctl = (...args: readonly string[]) => cluster.etcdctl('m1', args)
  /** Writes 100 keys in one revision. */
  const putMany = (prefix: string, value: string) => {
    const puts = Array.from({ length: 100 }, (_, at) => `put ${prefix}${at} ${value}${at}\n`)
    cluster.etcdctl('m1', ['txn'], `\n${puts.join('')}\n\n`)
  }
  function expectSameAsEtcd(): void {
    const summary = summarizeEtcdSnapshot(cluster.snapshot())
    const { header, kvs = [] } = JSON.parse(etcdctl('get', '', '--from-key', '-w', 'json'))
    const status = JSON.parse(etcdctl('snapshot', 'status', cluster.master('m1').path('/snapshot.db'), '-w', 'json'))
    const base64 = [...summary.keys].map(([key, value]) => [btoa(key), Buffer.from(value).toString('base64')])
    expect(Object.fromEntries(base64)).toEqual(
      Object.fromEntries(kvs.map(({ key, value = '' }: { key: string; value?: string }) => [key, value])),
    )
    expect(summary).toMatchObject({ revision: header.revision, entries: status.totalKey, hasDigest: true })
    expect(summary.revision).toBeGreaterThanOrEqual(status.revision)
  }
  return { ...cluster, etcdctl, putMany, expectSameAsEtcd }
}

describe('a snapshot of a real etcd', unless(etcdMissing()), () => {
  test('has the revision and the keys that etcd serves', async () => {
    const { etcdctl, putMany, expectSameAsEtcd, snapshot, master } = await realEtcd()
    expectSameAsEtcd()

    etcdctl('put', '/schlüssel', '')
    expectSameAsEtcd()

    for (let round = 0; round < 12; round++) putMany(`/calico/${round % 9}/`, String(round).repeat(300))
    etcdctl('put', '/large', 'x'.repeat(100_000))
    etcdctl('del', '--prefix', '/calico/3/')
    expectSameAsEtcd()

    // This removes the newest revision, a deletion, from the file.
    etcdctl('compact', '--physical', '16')
    expectSameAsEtcd()

    const { revision, keys } = summarizeEtcdSnapshot(snapshot())
    const own = summarizeEtcdSnapshot(readFileSync(master('m1').path(`${etcdRoot}/default.etcd/member/snap/db`)))
    expect([own.revision, [...own.keys.keys()], own.hasDigest]).toEqual([revision, [...keys.keys()], false])
  })

  test('is refused, or read, but never crashes the reader if it is damaged', async () => {
    const { putMany, snapshot, etcdctl } = await realEtcd()
    putMany('/key/', 'v'.repeat(100))
    etcdctl('defrag')
    const whole = snapshot()
    const pages = whole.subarray(0, -32)
    const pageBytes = pages.readUInt32LE(24)
    const changed = (bytes: Buffer, change: (copy: Buffer) => unknown) => {
      const copy = Buffer.from(bytes)
      change(copy)
      return () => summarizeEtcdSnapshot(copy)
    }

    expect(changed(whole, copy => copy.write('w', copy.indexOf('vvvv')))).toThrow('does not have the digest')
    expect(() => summarizeEtcdSnapshot(pages.subarray(0, -pageBytes))).toThrow('but uses')
    expect(() => summarizeEtcdSnapshot(Buffer.alloc(8192))).toThrow('no valid meta page')
    expect(changed(pages, copy => copy.fill(7, pageBytes + 64, pageBytes + 72))().keys.size).toBe(100)
    const branch = [...Array(pages.length / pageBytes).keys()].find(id => pages.readUInt16LE(id * pageBytes + 8) === 1)
    const loop = (copy: Buffer) => copy.writeUInt32LE(branch ?? 0, (branch ?? 0) * pageBytes + 24)
    expect(changed(pages, loop)).toThrow('is used twice')

    // Most of the structure is at the start of a page.
    const edit = fc.tuple(fc.nat(pages.length / pageBytes - 1), fc.oneof(fc.nat(64), fc.nat(700)), fc.nat(255))
    let refused = 0
    await fc.assert(
      fc.property(fc.array(edit, { minLength: 1, maxLength: 4 }), edits => {
        try {
          changed(pages, copy => edits.map(([page, at, byte]) => copy.writeUInt8(byte, page * pageBytes + at)))()
        } catch (error) {
          if (!(error instanceof EtcdSnapshotDamageError)) throw error
          refused++
        }
      }),
      { numRuns: 2000 },
    )
    expect(refused).toBeGreaterThan(200)
  })
})
