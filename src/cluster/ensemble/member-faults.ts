// Says what is wrong with a known machine whose settings no longer make it a member: it lacks its peers, or its id.

import type { ActionableProblem } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { EnsembleMember } from '../config/schema.ts'
import type { ZookeeperSetup } from './installation.ts'

export interface MemberFault extends ActionableProblem {
  readonly kind: 'no-peers' | 'myid'
}

/** True if the server was started, or will be, with no other member in its list. It then serves a tree of its own. */
export const lacksPeers = (setup: ZookeeperSetup | undefined, members: readonly EnsembleMember[] = []): boolean =>
  setup !== undefined &&
  members.length > 1 &&
  setup.servers.length <= 1 &&
  (setup.pendingEdit ?? setup.whySettingsAreUnknown) === undefined

const describeMissingPeers = ({ config, dynamicConfig }: ZookeeperSetup): string =>
  `${dynamicConfig ?? config} has no server lines for the other members`

export function findMemberFault(
  { name, id, dataDir, runAs }: EnsembleMember,
  setup: ZookeeperSetup | undefined,
  members: readonly EnsembleMember[],
): MemberFault | undefined {
  if (setup && lacksPeers(setup, members))
    return {
      kind: 'no-peers',
      message: describeMissingPeers(setup),
      suggestion: suggest`put the server lines back, but don't restart it; see what has changed:  dcosctl node diff ${name}`,
    }
  if (setup?.myidProblem === undefined) return undefined
  const writeText = `write ${id} into ${dataDir}/myid on ${name}, as ${runAs}`
  const suggestion = setup.myid === undefined ? `if its disk is not mounted, mount it; else ${writeText}` : writeText
  return { kind: 'myid', message: setup.myidProblem, suggestion }
}
