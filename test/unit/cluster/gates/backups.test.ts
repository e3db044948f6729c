// What the checks of the store and of the newest backup tell apart, on a real directory.

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { createBackupWriter } from '../../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ownKey } from '../../../utils/signing.ts'
import { contentOf } from '../../store/content-of.ts'
import { verdictOf } from './verdict.ts'

let root = ''
beforeEach(async () => {
  root = scratch()
})
afterEach(() => void vi.useRealTimers())

const cluster = { name: 'orchard', id: 'aa11bb22-0000-4000-8000-00000000cafe' }
const backup = '2026-11-20T020000Z-7f3a'

async function take(readBack: boolean): Promise<void> {
  const writer = createBackupWriter({
    store: createDirectoryStore(root),
    cluster,
    backup,
    encryption: 'none',
    readBack,
    signedBy: ownKey,
  })
  await writer.object('mesos/state.json', bytesToStream(Buffer.from('{}')), () => contentOf('mesos-state'))
  const [started, finished] = ['2026-11-20T02:00:00.000Z', '2026-11-20T02:01:00.000Z']
  await writer.commit({ dcosctl: '0.1.0', started, finished, host: 'control-1', way: 'files', absent: [] })
}

const at = (time: string) => vi.useFakeTimers({ toFake: ['Date'], now: new Date(time) })
const ask = () => verdictOf(fakeContext({ store: createDirectoryStore(root) }), { type: 'backup-fresh', atMost: 3600 })

describe('backup-fresh', () => {
  test('one that is young, decoded and read back is well', async () => {
    await take(true)
    at('2026-11-20T02:30:00Z')

    expect(await ask()).toMatchObject({ passed: true, observed: `${backup}, 1 objects` })
  })

  test('none is not well', async () => {
    expect(await ask()).toMatchObject({
      passed: false,
      observed: 'no backup',
      suggestion: 'take a backup:  dcosctl backup',
    })
  })

  test('one that is too old is named with its age', async () => {
    await take(true)
    at('2026-11-20T05:01:00Z')

    expect(await ask()).toMatchObject({ passed: false, observed: `${backup} is 3 h old` })
  })

  test('one that was never read back is not well', async () => {
    await take(false)
    at('2026-11-20T02:30:00Z')

    expect(await ask()).toMatchObject({
      passed: false,
      observed: `no backup that counts; ${backup}: it was never read back from the store`,
    })
  })

  test('one whose manifest is damaged is no backup, and is counted', async () => {
    await take(true)
    await writeFile(join(root, 'orchard', backup, 'manifest.json'), '{"format": "dcosctl-backup"')

    expect(await ask()).toMatchObject({
      passed: false,
      observed: expect.stringContaining(`no backup that counts; ${backup}: its manifest is damaged: `),
    })
  })

  test('one from the future is no reason to be at ease', async () => {
    await take(true)
    at('2026-11-19T02:00:00Z')

    expect(await ask()).toMatchObject({ passed: false, observed: expect.stringContaining('a clock was wrong') })
  })
})

describe('store-writable', () => {
  test('a directory that takes and gives back is well', async () => {
    const fake = fakeContext({ store: createDirectoryStore(root) })

    expect(await verdictOf(fake, { type: 'store-writable', store: root })).toMatchObject({
      passed: true,
      observed: expect.stringContaining('wrote, read and deleted a test object'),
    })
  })

  test('a directory that is not there is named', async () => {
    const fake = fakeContext({ store: createDirectoryStore(join(root, 'not-mounted')) })

    const { passed, observed } = await verdictOf(fake, { type: 'store-writable', store: root })

    expect(passed).toBe(false)
    expect(observed).toContain('not-mounted')
  })
})
