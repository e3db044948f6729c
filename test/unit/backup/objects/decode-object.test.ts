// Objects of a backup that can't be understood end in an error, whatever they hold: none may hang, none may end the process.

import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { pack } from 'tar-stream'
import { expect, test } from 'vitest'
import { summarizeNodeFilesArchive } from '../../../../src/backup/objects/node-files.ts'
import { decodeAndValidateBackupObject } from '../../../../src/backup/objects/open-and-decode.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import type { BackupObject } from '../../../../src/store/manifest.ts'
import { contentOf } from '../../store/content-of.ts'

const object = (kind: string): BackupObject => ({
  name: 'x.zst',
  bytes: 1,
  sha256: '0'.repeat(64),
  plainBytes: 1,
  plainSha256: '0'.repeat(64),
  level: 'stored',
  content: contentOf(kind),
})
const kinds = ['zookeeper-files', 'replicated-logs', 'node-files', 'mesos-state'] as const

async function* failing(bytes: Buffer): AsyncGenerator<Uint8Array> {
  yield bytes
  throw new Error('the store went away')
}

const clusterIdIn = async (text: string): Promise<Buffer> => {
  const archive = pack()
  archive.entry({ name: './var/lib/dcos/cluster-id' }, text)
  archive.entry({ name: './etc/mesosphere/roles/master' }, '')
  archive.finalize()
  return buffer(archive)
}

test.for(kinds)('%s: a stream that fails at once, or later, ends in its own error', async kind => {
  await expect(decodeAndValidateBackupObject(object(kind), failing(Buffer.alloc(0)))).rejects.toThrow()
  await expect(decodeAndValidateBackupObject(object(kind), failing(await clusterIdIn('x')))).rejects.toThrow()
})

test.for(kinds)('%s: random bytes are no content', async kind => {
  await expect(decodeAndValidateBackupObject(object(kind), bytesToStream(randomBytes(5000)))).rejects.toThrow()
})

test('files of a node tell how many they are and whose', async () => {
  expect(await summarizeNodeFilesArchive(Readable.from([await clusterIdIn('0b76\n')]))).toEqual({
    files: 2,
    unreadable: [],
    clusterId: '0b76',
  })
})

test('files of a node that were cut off are not taken for whole', async () => {
  const whole = await clusterIdIn('0b76\n')

  await expect(summarizeNodeFilesArchive(Readable.from([whole.subarray(0, 600)]))).rejects.toThrow('was cut off')
})
