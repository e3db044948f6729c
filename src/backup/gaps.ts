// Says what the cluster had and a backup lacks. Pure.
import { withoutLineBreaks } from '../base/line-breaks.ts'
import type { Absent } from '../cluster/facts.ts'
import { listAll } from '../cluster/list-some.ts'
import { genconfServe, hasNone, noBootstrapHost } from '../dcos/holdings.ts'
import type { Manifest } from '../store/manifest.ts'

/** apache/zookeeper `EphemeralType.java`: clients see no owner of these. */
export const znodeKinds: Absent = {
  what: 'which znodes are containers or have a TTL',
  why: "ZooKeeper's API shows them like persistent ones",
}

/** These words are part of the format: every release wrote them, and refuses manifests with a new field. */
const isIntended = ({ what, why }: Absent): boolean =>
  why.startsWith(hasNone) || why === noBootstrapHost || what === genconfServe || what === znodeKinds.what

export const gapsOf = ({ absent }: Pick<Manifest, 'absent'>): readonly Absent[] =>
  absent.filter(one => !isIntended(one))

/** A sentence for each reason. */
export const sayGaps = (manifest: Pick<Manifest, 'backup' | 'absent'>): readonly string[] =>
  [...Map.groupBy(gapsOf(manifest), ({ why }) => why.replace(/\.$/, ''))].map(([why, gaps]) =>
    withoutLineBreaks(`${manifest.backup} lacks ${listAll(gaps.map(({ what }) => what))}: ${why}.`),
  )
