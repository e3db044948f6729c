// What the bytes in a store can restore. It uses no code of dcosctl.
import { createHash } from 'node:crypto'
import type { MemoryStore } from './memory-store.ts'

interface StoredObject {
  name: string
  bytes: number
  sha256: string
  content: { kind: string; version?: string; apps?: number; noMajority?: boolean }
}

export interface Truth {
  readonly backup: string
  readonly isIntact: boolean
  readonly isSigned: boolean
  /** Some of its objects are in Glacier. */
  readonly isArchived: boolean
  /** Objects whose bytes are not those of the manifest. */
  readonly wrong: readonly string[]
  /** Those of them that a listing gives away. */
  readonly wrongInListing: readonly string[]
  /** The objects that each `restore --only` reads. */
  readonly reads: Readonly<Record<string, readonly string[]>>
  /** Kinds of data that its bytes still hold. */
  readonly holds: readonly string[]
  /** Of DC/OS, if it can restore all of ZooKeeper. */
  readonly restoresVersion: string | undefined
}

const kindsRead = {
  zookeeper: ['zookeeper-files'],
  path: ['zookeeper-files', 'zookeeper-znodes'],
  'replicated-log': ['replicated-logs'],
  marathon: ['marathon-groups'],
  iam: ['iam-database'],
}

export function readTruth({ objects: stored, archived }: MemoryStore): readonly Truth[] {
  return [...stored].flatMap(([key, { bytes }]) => {
    if (!key.endsWith('/manifest.json')) return []
    const { backup, objects } = JSON.parse(bytes.toString()) as { backup: string; objects: StoredObject[] }
    const bytesOf = ({ name }: StoredObject) => stored.get(key.replace('manifest.json', name))?.bytes
    const isRight = (one: StoredObject) =>
      createHash('sha256')
        .update(bytesOf(one) ?? '')
        .digest('hex') === one.sha256
    const names = (those: StoredObject[]) => those.map(({ name }) => name)
    const versions = [...new Set(objects.flatMap(({ content }) => content.version ?? []))]
    const holds = objects
      .filter(isRight)
      .flatMap(({ content: { kind, apps = 0, noMajority } }) => [
        ...(kind.startsWith('zookeeper-') ? ['znodes', ...(noMajority ? [] : ['znodes of a majority'])] : [kind]),
        ...(versions.length === 1 && ['zookeeper-files', 'replicated-logs'].includes(kind) ? [`${kind}, whole`] : []),
        ...(apps > 5 ? ['the apps from before a loss'] : []),
      ])
    return {
      backup,
      isIntact: objects.every(isRight),
      isSigned: stored.has(`${key}.sig`),
      isArchived: objects.some(({ name }) => archived.has(key.replace('manifest.json', name))),
      wrong: names(objects.filter(one => !isRight(one))),
      wrongInListing: names(objects.filter(one => bytesOf(one)?.length !== one.bytes)),
      reads: Object.fromEntries(
        Object.entries(kindsRead).map(([what, kinds]) => [
          what,
          names(objects.filter(({ content }) => kinds.includes(content.kind))),
        ]),
      ),
      holds,
      restoresVersion: holds.includes('zookeeper-files, whole') ? versions[0] : undefined,
    }
  })
}

export const heldBy = (truths: readonly Truth[]): string[] => [...new Set(truths.flatMap(({ holds }) => holds))].sort()
