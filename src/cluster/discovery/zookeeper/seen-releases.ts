// Remembers the releases with which ZooKeeper's servers have answered, so that a plan can name those that are untested.

import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { addNotes, alsoInReport, changeNote } from '../../../plan/notes.ts'
import { type ContextWithCache, oncePerContext } from '../../context/cache.ts'
import { describeUntestedRelease } from '../../ensemble/releases.ts'

const getSeenReleases = oncePerContext(() => new Set<string>())

export function noteSeenRelease(ctx: ContextWithCache, version: string | undefined): void {
  if (version !== undefined) getSeenReleases(ctx).add(version)
}

/** Asks no server again: those that a plan changes have answered its planner, or they are down. */
export function addUntestedReleaseNotes(ctx: ContextWithCache, plan: DcosPlan, nowMs: number): DcosPlan {
  const versions = new Set(getSeenReleases(ctx))
  if (plan.madeFrom?.command === 'upgrade-ensemble') versions.add(plan.madeFrom.to)

  const texts = [...versions].flatMap(version => describeUntestedRelease(version, nowMs) ?? [])
  return addNotes(
    plan,
    texts.map(text => alsoInReport(changeNote(`ZooKeeper ${text}.`))),
  )
}
