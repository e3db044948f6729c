import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { CompressedLineBuffer } from '../../../../../src/clients/zookeeper/walk/compressed-lines.ts'
import { toLines } from './write-load.ts'

const lines = Array.from({ length: 900 }, (_, at) => `ä${at} ${randomBytes(500).toString('hex')}`)
const isWanted = (index: number) => index % 7 !== 0

function fillWithTemporaryFolder(folder: string): CompressedLineBuffer {
  vi.stubEnv('TMPDIR', folder)
  onTestFinished(() => void vi.unstubAllEnvs())
  const buffer = new CompressedLineBuffer(0)
  for (const line of lines) buffer.add(line)
  return buffer
}

const findOpenFilesIn = (folder: string) =>
  readdirSync('/proc/self/fd', { withFileTypes: true })
    .map(({ name }) => `/proc/self/fd/${name}`)
    .filter(path => {
      try {
        return readlinkSync(path).startsWith(folder)
      } catch {
        return false
      }
    })

test('lines beyond the limit go to a file without a name, which is no zstd stream and is closed in the end', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-lines-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))

  const buffer = fillWithTemporaryFolder(folder)

  const [file = ''] = findOpenFilesIn(folder)
  expect(readdirSync(folder)).toEqual([])
  expect(readFileSync(file).length).toBeGreaterThan(300_000)
  expect(readFileSync(file).readUInt32LE(0)).not.toBe(0xfd2fb528)
  expect(await toLines(buffer.bytes(isWanted))).toEqual(lines.filter((_, at) => isWanted(at)))
  expect(findOpenFilesIn(folder)).toEqual([])
})

test('without a temporary folder they stay in memory', async () => {
  const buffer = fillWithTemporaryFolder('/dev/null/none')

  expect(await toLines(buffer.bytes(isWanted))).toEqual(lines.filter((_, at) => isWanted(at)))
})
