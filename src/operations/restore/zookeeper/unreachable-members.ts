// Inspects every member for a whole restore, and says how to go on if a host is switched off.

import { DcosctlError, errorMessage } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format-list.ts'
import { type Suggestion, shell, suggest } from '../../../base/text/suggestion.ts'
import { NodeUnreachableError } from '../../../clients/ssh/errors.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { inspectMemberHost } from '../../../cluster/discovery/ensemble.ts'
import type { InspectedMemberHost } from '../../../cluster/ensemble/installation.ts'
import type { NodeName } from '../../../plan/types.ts'

type Inspected = InspectedMemberHost & { readonly name: NodeName }

/** @throws DcosctlError REFUSED if some hosts can't be reached; NodeError */
export async function inspectAllMembers(ctx: ClusterContext): Promise<readonly Inspected[]> {
  const names = listMasterNames(ctx)
  const answers = await Promise.allSettled(names.map(async name => ({ name, ...(await inspectMemberHost(ctx, name)) })))
  const reached = answers.flatMap(answer => (answer.status === 'fulfilled' ? [answer.value] : []))
  const errors: unknown[] = answers.flatMap(answer => (answer.status === 'rejected' ? [answer.reason] : []))
  if (errors.length === 0) return reached
  // If none answers, the trouble is more likely on this side.
  const other = reached.length === 0 ? errors[0] : errors.find(error => !(error instanceof NodeUnreachableError))
  if (other !== undefined) throw other
  const off = names.filter(name => !reached.some(member => member.name === name))
  const list = formatFullList(off)
  throw new DcosctlError('REFUSED', {
    what: [
      `${errorMessage(errors[0]).replace(/\.$/, '')}.`,
      `A restore of everything needs every member's host: ${list} would come back with other data, and could win an election.`,
    ],
    state: 'Nothing was changed.',
    next: [
      `switch ${list} on, and run the restore again; ZooKeeper need not run there`,
      ...(suggestRemoval(ctx, reached, off) ?? [
        suggest`or set up a new ensemble, and restore into that:  dcosctl init --zookeeper HOST --from STORE --config new.yaml`,
      ]),
    ],
    cause: errors[0],
  })
}

/** Returns undefined if deleting the server lines is not enough: with groups, or if a single voter would be left. */
function suggestRemoval(
  ctx: ClusterContext,
  reached: readonly Inspected[],
  off: readonly NodeName[],
): readonly Suggestion[] | undefined {
  const voters = reached.filter(({ name }) => !getEnsembleMember(ctx, name).observer)
  if (voters.length < 2 || reached.some(({ servers }) => servers.some(({ group }) => group !== 0))) return undefined
  const list = formatFullList(off)
  const lines = `/^ *server[.](${off.map(name => getEnsembleMember(ctx, name).id).join('|')})[ =:]/d`
  const byFile = Map.groupBy(reached, ({ config, dynamicConfig }) => dynamicConfig ?? config)
  return [
    ...[...byFile].map(([file, same]) => {
      const command = `sed -i.before -E "${lines}" ${shell`${file}`}`
      return suggest`or go on without ${list}. First take it out of ${file}:  dcosctl node exec ${same.map(({ name }) => name)} --sudo -- ${command}`
    }),
    `then delete ${list} from \`members\` in the cluster file, and run the restore again`,
    `before ${list} ever joins again, empty its version-2 folders`,
  ]
}
