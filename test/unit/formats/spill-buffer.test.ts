// Bytes that leave memory come back the same, and lie on the disk only encrypted.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SpillBuffer } from '../../../src/formats/spill-buffer.ts'
import fc from '../../utils/fast-check.ts'
import { unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'

test('every range reads as it was appended, also between the appends', async () => {
  const step = fc.tuple(fc.uint8Array({ maxLength: 60 }), fc.nat(), fc.nat())
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 20 }), fc.nat(40), fc.array(step), (blockBytes, maxHeldBytes, steps) => {
      const buffer = new SpillBuffer(blockBytes, maxHeldBytes)
      let all = Buffer.alloc(0)
      const reads = steps.map(([bytes, ...ends]) => {
        buffer.append(bytes)
        all = Buffer.concat([all, bytes])
        const [start = 0, end = 0] = ends.map(at => at % (all.length + 1)).sort((a, b) => a - b)
        const streamed = Array.from(buffer.stream(start, end), piece =>
          end - start > blockBytes ? Buffer.from(piece) : piece,
        )
        expect(Buffer.concat(streamed)).toEqual(all.subarray(start, end))
        return { found: buffer.read(start, end), wanted: all.subarray(start, end) }
      })
      for (const { found, wanted } of reads) expect(found).toEqual(wanted)
      expect(buffer.heldBytes).toBeLessThanOrEqual(maxHeldBytes + blockBytes)
      buffer.close()
    }),
  )
})

test(
  'its file has no name and no plain text, and is gone once it is closed',
  unless(process.platform === 'linux' ? undefined : 'it needs /proc'),
  () => {
    const folder = scratch()
    vi.stubEnv('TMPDIR', folder)
    onTestFinished(() => void vi.unstubAllEnvs())
    const listOpenFiles = () =>
      readdirSync('/proc/self/fd')
        .map(fd => `/proc/self/fd/${fd}`)
        .filter(link => readlinkOrEmpty(link).startsWith(folder))
    const buffer = new SpillBuffer(64, 0)

    buffer.append(Buffer.from('swordfish'.repeat(100)))

    const stored = listOpenFiles().map(link => readFileSync(link, 'latin1'))
    expect([readdirSync(folder), stored.length]).toEqual([[], 1])
    expect(stored.join().length).toBeGreaterThan(800)
    expect(stored.join()).not.toContain('swordfish')
    buffer.close()
    expect(listOpenFiles()).toEqual([])
  },
)

test('without a usable temporary folder, it keeps the bytes in memory and says so once', () => {
  const folder = `${scratch()}/missing`
  vi.stubEnv('TMPDIR', folder)
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => {
    vi.unstubAllEnvs()
    warn.mockRestore()
  })
  const buffer = new SpillBuffer(64, 0)

  buffer.append(Buffer.alloc(640, 7))

  expect(buffer.read(0, 640)).toEqual(Buffer.alloc(640, 7))
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/missing is nearly full.*set TMPDIR/s)]])
  buffer.close()
})

test('nor does it then take more than half of the free memory', () => {
  vi.stubEnv('TMPDIR', `${scratch()}/missing`)
  vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  vi.spyOn(process, 'availableMemory').mockReturnValue(2000)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
  })
  const [one, other] = [new SpillBuffer(64, 0), new SpillBuffer(64, 0)]
  one.append(Buffer.alloc(640))

  expect(() => other.append(Buffer.alloc(640))).toThrow('set TMPDIR')
  one.close()
  expect(() => other.append(Buffer.alloc(320))).not.toThrow()
  other.close()
})

function readlinkOrEmpty(link: string): string {
  try {
    return readlinkSync(link)
  } catch {
    return ''
  }
}
