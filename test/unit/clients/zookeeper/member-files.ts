// Fake masters whose ZooKeeper has recorded files of real servers, on which the real scripts run.

import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { adler32 } from '../../../../src/formats/zookeeper/adler32.ts'
import { printDataFileHeadsAndTailsScript } from '../../../../src/formats/zookeeper/file-edges.ts'
import { zookeeperCopyScript } from '../../../../src/formats/zookeeper/hot-copy.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { unpackedFixture } from '../../formats/zookeeper/run-hot-copy.ts'

export const recordings = { '3.4.14': 0x20000028fn, '3.8.0': 0x83en } as const

export const copyOf = (root: string): Buffer =>
  execFileSync('sh', ['-c', withVariables(zookeeperCopyScript, { root })], { maxBuffer: 1 << 26 })

export const edgesOf = (root: string): string =>
  execFileSync('sh', ['-c', withVariables(printDataFileHeadsAndTailsScript, { root })], { encoding: 'utf8' })

/** The files of a healthy 3.8.0, in the folders of DC/OS. */
export function filesOf38(...without: readonly string[]): string {
  const root = unpackedFixture('3.8.0-stopped')
  for (const name of without) rmSync(join(root, 'data/version-2', name))
  execFileSync('sh', ['-c', 'cp -r data snapshot && mv data transactions'], { cwd: root })
  return root
}

/** As if it had missed a write to one znode, and written a snapshot since. */
export function filesWithOtherData(): string {
  const root = filesOf38()
  const file = join(root, 'snapshot/version-2/snapshot.7db')
  const bytes = readFileSync(file)
  const flip = (at: number) => bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at)
  flip(bytes.length >> 1)
  // The last byte of its own digest.
  flip(bytes.length - 14)
  for (const seal of [bytes.length - 46, bytes.length - 13]) bytes.writeUInt32BE(adler32(bytes, 0, seal), seal + 4)
  writeFileSync(file, bytes)
  return root
}

/** m1 leads. All report as many znodes as the files without a log make. `copied` lists whose files were copied. */
export function clusterWithFiles(
  version: keyof typeof recordings,
  ...roots: readonly string[]
): { readonly fake: FakeContext; readonly copied: string[] } {
  const fake = fakeContext({ masters: roots.length, store: createDirectoryStore(scratch()) })
  const copied: string[] = []
  for (const [at, root] of roots.entries()) {
    const node = Object.assign(fake.node(`m${at + 1}`), {
      zxid: recordings[version],
      zookeeperVersion: version,
      znodes: 369,
    })
    node.streams.push({
      word: zookeeperCopyScript,
      next() {
        copied.push(node.name)
        return Readable.from([copyOf(root)])
      },
    })
    const { run } = node.host
    node.host.run = async (script, options) =>
      script.includes(printDataFileHeadsAndTailsScript)
        ? { exit: 0, stdout: edgesOf(root), stderr: '' }
        : run(script, options)
  }
  return { fake, copied }
}
