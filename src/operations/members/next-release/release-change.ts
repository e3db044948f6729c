// Compares the release that a member runs with that of its next start. README.md has the design.

import { errorMessage } from '../../../base/errors.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { isConnectionFailure } from '../../../cluster/discovery/outage.ts'
import { inspectMemberHost } from '../../../cluster/discovery/zookeeper/ensemble.ts'
import { isOlder } from '../../../cluster/ensemble/releases.ts'
import type { NodeName } from '../../../plan/types.ts'
import { fetchMemberRole, isDown, isMemberDown, sortMembersByRole } from '../order.ts'
import { readReleaseInContainer } from './in-container.ts'
import { readReleaseOnHost } from './on-host.ts'
import type { ReleaseAtStart, ReleaseReading } from './reading.ts'

export interface ReleaseChange {
  readonly node: NodeName
  /**
   * `other`: an older release, or one of another line. `patch`: a newer one of the same line. `unlike-others`: the
   * member tells no release, and would start with an `other` one than the rest of the ensemble runs.
   */
  readonly kind: 'other' | 'patch' | 'unlike-others' | 'unknown'
  readonly isDown: boolean
  readonly nextRelease?: string
  /** Such as `3.9.5 now, 3.8.6 at its next start`. */
  readonly text: string
}

export const putReleaseBackAdvice =
  'point its link, unit or package at the release that you want, also in Ansible or Puppet'

export const formatReleaseChange = ({ node, text }: ReleaseChange): string => `${node}: ${text}`

/** Nothing may keep a member down, so that one gets only a warning. */
export const needsAcceptance = (change: ReleaseChange): boolean => change.kind === 'other' && !change.isDown

const getLine = (release: string): string => release.replace(/\.\d+$/, '')

export const isOlderOrOtherLine = (nextRelease: string, release: string): boolean =>
  isOlder(nextRelease, release) || getLine(nextRelease) !== getLine(release)

/**
 * Returns undefined if the next start has the release that runs.
 * @throws NodeError if its host can't be asked; UnreadableZookeeperSettingsError
 */
export async function findReleaseChange(ctx: ClusterContext, node: NodeName): Promise<ReleaseChange | undefined> {
  const [member, { openRelease, nextStarts }] = await Promise.all([fetchMemberRole(ctx, node), readRelease(ctx, node)])
  const release = member.version ?? openRelease
  const changes = await Promise.all(nextStarts.map(nextStart => compare(ctx, node, release, nextStart)))

  for (const kind of ['other', 'unlike-others', 'unknown', 'patch']) {
    const change = changes.find(candidate => candidate?.kind === kind)
    if (change) return { ...change, node, isDown: isDown(member) && (await isMemberDown(ctx, node)) }
  }
  return undefined
}

async function readRelease(ctx: ClusterContext, node: NodeName): Promise<ReleaseReading> {
  const host = await ctx.hosts.host(node)
  const member = getEnsembleMember(ctx, node)
  const { process, container } = await inspectMemberHost(ctx, node)
  try {
    if (member.container) return await readReleaseInContainer(host, container, member.unit)
    return await readReleaseOnHost(host, member, process)
  } catch (error) {
    if (isConnectionFailure(error)) throw error
    return { nextStarts: [{ kind: 'unknown', reason: errorMessage(error).replace(/\.$/, '') }] }
  }
}

export const describeUnknownRelease = (reason: string): string => `can't tell the release of its next start (${reason})`

async function compare(
  ctx: ClusterContext,
  node: NodeName,
  release: string | undefined,
  nextStart: ReleaseAtStart,
): Promise<Pick<ReleaseChange, 'kind' | 'nextRelease' | 'text'> | undefined> {
  if (nextStart.kind === 'unchanged') return undefined
  if (nextStart.kind === 'unknown') return { kind: 'unknown', text: describeUnknownRelease(nextStart.reason) }

  const nextRelease = nextStart.release
  const nextText = `${nextRelease} ${nextStart.awaitsReload ? 'once systemd reads its changed unit' : 'at its next start'}`
  if (nextRelease === release) return undefined
  if (release !== undefined) {
    const kind = isOlderOrOtherLine(nextRelease, release) ? 'other' : 'patch'
    return { kind, nextRelease, text: `${release} now, ${nextText}` }
  }

  const otherNodes = listMasterNames(ctx).filter(name => name !== node)
  const others = await sortMembersByRole(ctx, otherNodes)
  const unlike = others.find(({ version }) => version !== undefined && isOlderOrOtherLine(nextRelease, version))
  return (
    unlike && { kind: 'unlike-others', nextRelease, text: `${nextText}, but ${unlike.node} runs ${unlike.version}` }
  )
}
