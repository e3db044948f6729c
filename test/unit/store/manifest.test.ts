// The manifest: the same bytes for the same value, readable by ordinary programs, and no byte of it can change unseen.

import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { createRunName } from '../../../src/engine/runs.ts'
import { objectContentSchema } from '../../../src/store/content.ts'
import {
  formatChecksumsFile,
  isBackupId,
  type Manifest,
  parseManifest,
  serializeManifest,
} from '../../../src/store/manifest.ts'
import { contentOf } from './content-of.ts'

const manifest: Manifest = {
  format: 'dcosctl-backup',
  version: 1,
  backup: '2026-11-20T020000Z-7f3a',
  cluster: { name: 'prod', id: '5d1c6a0e-0f52-4f3c-8e0e-b0c1f0b3b3d1' },
  dcosctl: '0.1.0',
  started: '2026-11-20T02:00:00.000Z',
  finished: '2026-11-20T02:00:09.120Z',
  host: 'control-1',
  way: 'files',
  encryption: 'none',
  levels: { decoded: true, stored: false },
  objects: [
    {
      name: 'zookeeper/files.tar.zst',
      bytes: 1234,
      sha256: 'a'.repeat(64),
      plainBytes: 5000,
      plainSha256: 'b'.repeat(64),
      level: 'decoded',
      content: contentOf('zookeeper-files', {
        from: 'm2',
        exactAt: '0x100000a3b',
        records: 12,
        deep: { b: [1, null, true], a: 'ü"\n' },
      }),
    },
  ],
  absent: [{ what: 'etcd', why: 'DC/OS 2.0 has none' }],
  sums: 'c'.repeat(64),
}

test('what was written is read again', () => {
  expect(parseManifest(serializeManifest(manifest))).toEqual(manifest)
})

test('the same value gives the same bytes, whatever order its facts came in', () => {
  const [object] = manifest.objects
  if (object === undefined) throw new Error('the manifest has an object')
  const reversed = objectContentSchema.parse(Object.fromEntries(Object.entries(object.content).reverse()))
  const { format, ...rest } = manifest

  expect(serializeManifest({ ...rest, format, objects: [{ ...object, content: reversed }] })).toEqual(
    serializeManifest(manifest),
  )
})

test('objects of a kind that a newer version added are kept as they were written', () => {
  const [object] = manifest.objects
  if (object === undefined) throw new Error('the manifest has an object')
  const written = { kind: 'quota-2', b: [{ d: 1, c: 2 }], a: null }
  const bytes = serializeManifest({
    ...manifest,
    objects: [{ ...object, content: objectContentSchema.parse(written) }],
  })

  const [read] = parseManifest(bytes).objects

  expect(read?.content).toEqual({ kind: 'unknown', written })
  expect(serializeManifest(parseManifest(bytes))).toEqual(bytes)
})

test("the command in an older backup's warning is read as a value", () => {
  const content = contentOf('zookeeper-files', { warnings: ['m2 lags', 'rebuild it:  dcosctl restore'] })
  const bytes = serializeManifest({ ...manifest, objects: manifest.objects.map(object => ({ ...object, content })) })

  expect(parseManifest(bytes).objects[0]?.content).toMatchObject({
    warnings: ['m2 lags', { text: 'rebuild it:', args: ['dcosctl', 'restore'] }],
  })
})

test('any changed, lost or added byte is found', () => {
  const bytes = serializeManifest(manifest)
  for (let at = 0; at < bytes.length; at++) {
    for (const bit of [0x01, 0x20, 0x80]) {
      const flipped = Buffer.from(bytes)
      flipped[at] = (flipped[at] ?? 0) ^ bit
      expect(() => parseManifest(flipped), `byte ${at}`).toThrow(/damaged/)
    }
    expect(() => parseManifest(bytes.subarray(0, at)), `cut at ${at}`).toThrow(/damaged/)
  }
  expect(() => parseManifest(Buffer.concat([bytes, Buffer.from('\n')]))).toThrow(/damaged/)
  expect(() => parseManifest(Buffer.alloc(0))).toThrow(/damaged/)
})

test('its digest can be checked with head and sha256sum alone', () => {
  const shown = spawnSync('sh', ['-c', 'head -n -2 | sha256sum'], {
    input: serializeManifest(manifest),
    encoding: 'utf8',
  })
  const last = JSON.parse(String(serializeManifest(manifest)))

  expect(Object.keys(last).at(-1)).toBe('sha256')
  expect(shown.stdout).toBe(`${last.sha256}  -\n`)
})

test.for([
  ['a name that leaves the backup', { name: '../x' }],
  ['an absolute name', { name: '/etc/passwd' }],
  ['a name that an option could be taken for', { name: '-rf' }],
  ['the name of the manifest', { name: 'manifest.json' }],
  ['a negative size', { bytes: -1 }],
  ['half a digest', { sha256: 'abc' }],
] as const)('%s is never written', ([, wrong]) => {
  const objects = manifest.objects.map(object => ({ ...object, ...wrong }))

  expect(() => serializeManifest({ ...manifest, objects })).toThrow()
})

test('a backup is named like its run', () => {
  expect(isBackupId(createRunName(new Date('2026-11-20T02:00:00.999Z'), '7f3a'))).toBe(true)
  expect(isBackupId('2026-11-20')).toBe(false)
  expect(isBackupId('2026-11-20T020000Z-XYZ')).toBe(false)
})

test('SHA256SUMS is what sha256sum prints', () => {
  expect(formatChecksumsFile([{ name: 'a/b.zst', sha256: 'd'.repeat(64) }])).toBe(`${'d'.repeat(64)}  a/b.zst\n`)
})
