// Tells from two manifests whether much was lost between two backups.
import type { Manifest } from './manifest.ts'

/** The check, and its limit in percent. Our own. */
export const shrinking = { id: 'backup-shrunk', usual: 50 }

/** How many znodes and apps are in it, as far as its manifest says. */
const sizesOf = ({ objects }: Manifest) =>
  objects.flatMap(({ content }): readonly (readonly [string, number])[] => {
    if (content.kind === 'zookeeper-files') return [['znodes', content.znodes ?? content.znodesInSnapshot]]
    if (content.kind === 'zookeeper-znodes') return [['znodes', content.znodes]]
    return content.kind === 'marathon-groups' && content.apps !== undefined ? [['apps', content.apps]] : []
  })

export const znodesIn = (manifest: Manifest): number | undefined => new Map(sizesOf(manifest)).get('znodes')

/** `3 apps, 12 in BEFORE`; empty if it has not shrunk by more than the limit. */
export function shrunkSince(before: Manifest, after: Manifest, limit = shrinking.usual): readonly string[] {
  const then = new Map(sizesOf(before))
  return sizesOf(after).flatMap(([what, now]) => {
    const had = then.get(what) ?? 0
    return (had - now) * 100 > had * limit ? [`${now} ${what}, ${had} in ${before.backup}`] : []
  })
}
