// Small archives in the layout of ZooKeeper's releases.
import { createHash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { pack } from 'tar-stream'
import { scratch } from '../../../utils/scratch.ts'

type Entry = Parameters<ReturnType<typeof pack>['entry']>[0]

export const topOf = (version: string) => `apache-zookeeper-${version}-bin`

/** Each file holds the version. */
export const programsOf = (version: string) => [
  'bin/zkServer.sh',
  'docs/index.html',
  `lib/zookeeper-${version}.jar`,
  `lib/slf4j-api-${version}.jar`,
  'README.md',
]

export async function archiveOf(version: string, more: readonly Entry[] = [], files = programsOf(version)) {
  const tar = pack()
  for (const name of [...files, 'conf/zoo_sample.cfg']) tar.entry({ name: `${topOf(version)}/${name}` }, version)
  for (const entry of more) tar.entry(entry, '')
  tar.finalize()
  return saved(gzipSync(await buffer(tar)))
}

export function saved(bytes: Buffer) {
  const source = join(scratch(), 'zk.tar.gz')
  writeFileSync(source, bytes)
  return { source, sha512: createHash('sha512').update(bytes).digest('hex'), bytes }
}
