// Says what the cluster had and a backup lacks. Pure.
import { withoutLineBreaks } from '../base/line-breaks.ts'
import { listAll } from '../base/text/list-some.ts'
import type { Absent } from '../plan/facts/facts.ts'
import { genconfServe, hasNone, noBootstrapHost } from '../plan/facts/omissions.ts'
import type { Manifest } from './manifest.ts'

/** apache/zookeeper `EphemeralType.java`: clients see no owner of these. */
export const znodeKinds: Absent = {
  what: 'which znodes are containers or have a TTL',
  why: "ZooKeeper's API shows them like persistent ones",
}

/** `not-needed`: the cluster has none, or it can be generated. `not-asked-for`: by the cluster file, or by `--way`. */
type OmissionKind = 'not-needed' | 'not-asked-for' | 'master-files' | 'failed'

/** The only place that reads these words. They are part of the format: released versions refuse a manifest with a new field. */
function kindOf({ what, why }: Absent): OmissionKind {
  if (why.startsWith(hasNone) || what === genconfServe) return 'not-needed'
  if (why === noBootstrapHost || what === znodeKinds.what) return 'not-asked-for'
  return what.startsWith('files of ') ? 'master-files' : 'failed'
}

type WithAbsent = Pick<Manifest, 'absent'>

const omitted = ({ absent }: WithAbsent, ...kinds: readonly OmissionKind[]): readonly Absent[] =>
  absent.filter(one => kinds.includes(kindOf(one)))

/** What should have been copied, and was not. */
export const gapsOf = (manifest: WithAbsent): readonly Absent[] => omitted(manifest, 'failed', 'master-files')

/** The gaps, and what nobody asked for. */
export const allMissingIn = (manifest: WithAbsent): readonly Absent[] =>
  omitted(manifest, 'failed', 'master-files', 'not-asked-for')

export const lacksMaster = (manifest: WithAbsent): boolean => omitted(manifest, 'master-files').length > 0

/** A sentence for each reason. */
export const sayGaps = (manifest: Pick<Manifest, 'backup' | 'absent'>): readonly string[] =>
  [...Map.groupBy(gapsOf(manifest), ({ why }) => why.replace(/\.$/, ''))].map(([why, gaps]) =>
    withoutLineBreaks(`${manifest.backup} lacks ${listAll(gaps.map(({ what }) => what))}: ${why}.`),
  )
