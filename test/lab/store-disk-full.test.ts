// @module-tag extended
// A directory store on a disk that is full: a clear error, nothing visible, nothing left.
import { execFileSync } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { bytesToStream } from '../../src/store/bytes.ts'
import { createDirectoryStore } from '../../src/store/directory.ts'
import { keys } from '../unit/store/conformance.ts'
import { unless } from '../utils/needs.ts'
import { labUnavailable } from './requirements.ts'

describe('a disk of 4 MB', unless(labUnavailable({ s3: false })), () => {
  let disk = ''
  beforeAll(async () => {
    disk = await mkdtemp(join(tmpdir(), 'dcosctl-full-'))
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'dcosctl-test', disk])
  })
  afterAll(async () => {
    execFileSync('umount', [disk])
    await rm(disk, { recursive: true })
  })

  test('a put that does not fit is told as such and leaves nothing; what was there stays', async () => {
    const store = createDirectoryStore(disk)
    await store.put('cluster/old', bytesToStream(Buffer.from('old')))
    const large = async function* () {
      for (let sent = 0; sent < 8; sent++) yield Buffer.alloc(1_000_000)
    }

    await expect(store.put('cluster/old', large())).rejects.toMatchObject({
      kind: 'no-space',
      message: expect.stringContaining('no room left'),
      suggestion: expect.stringContaining('make room'),
    })

    expect(await keys(store, '')).toEqual(['cluster/old'])
    expect(await Array.fromAsync(store.unfinished(''))).toEqual([])
    expect((await Array.fromAsync(await store.get('cluster/old'))).map(String)).toEqual(['old'])
    expect(await store.check()).toEqual([]) // the room is free again
  })
})
