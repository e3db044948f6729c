// Compares a new server with the member after which it was set up: what runs, and not which files were copied.

import { suggest } from '../../../base/text/suggestion.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { inspectMemberHost } from '../../../cluster/discovery/zookeeper/ensemble.ts'
import { isOlder } from '../../../cluster/ensemble/releases.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { atThisGate, gateOverrideCommandTemplate } from '../../../plan/override.ts'
import type { NodeName } from '../../../plan/types.ts'
import { passVerdict } from '../../../plan/verdict.ts'
import { fetchMemberRole } from '../order.ts'
import { listJvmOptions, readServerTraits, withoutVersions } from '../server-traits.ts'

/** Returns its traits by a key in which its own names, address and client port don't show. */
async function describeServer(
  ctx: ClusterContext,
  node: NodeName,
  serves: boolean,
): Promise<ReadonlyMap<string, string>> {
  const { address, host = address, knownAs = [], clientPort } = getEnsembleMember(ctx, node)
  const { process, servers } = await inspectMemberHost(ctx, node)
  const { ports = [], logins = [] } = (serves && (await readServerTraits(ctx, node))) || {}
  const ownNames = [node, address, host, ...knownAs].map(RegExp.escape).join('|')
  const ownName = new RegExp(`(?<![\\w.])(${ownNames})(\\.[a-z][\\w.-]*)?(?!\\w)`, 'g')
  const portsOfList = [clientPort, ...servers.map(({ electionPort }) => electionPort)]
  const texts = [
    ...(process ? listJvmOptions(process) : []).map(option => `the JVM option ${option}`),
    ...ports.flatMap(port => (portsOfList.includes(port) ? [] : `port ${port}`)),
    ...logins.map(method => `logins with ${method}`),
  ]
  return new Map(texts.map(text => [withoutVersions(text).replace(ownName, 'HOST'), text]))
}

/** A package, or an installation that the machine had already, can be older than the model's. */
async function describeOlderRelease(
  ctx: ClusterContext,
  node: NodeName,
  model: NodeName,
  acceptedRelease: string | undefined,
): Promise<readonly string[]> {
  const [{ version }, { version: modelVersion }] = await Promise.all([
    fetchMemberRole(ctx, node),
    fetchMemberRole(ctx, model),
  ])
  if (version === undefined || modelVersion === undefined || version === acceptedRelease) return []
  return isOlder(version, modelVersion) ? [`it runs ZooKeeper ${version}, which is older than ${modelVersion}`] : []
}

export const sameAsModelCheck: GateCheck<'same-as-model'> = async ({ node, model, serves, acceptedRelease }, ctx) => {
  const expected = `the options, ports and logins of ${model}`
  const [own, models] = await Promise.all([describeServer(ctx, node, serves), describeServer(ctx, model, serves)])
  const differences = [
    ...(serves ? await describeOlderRelease(ctx, node, model, acceptedRelease) : []),
    ...[...models].flatMap(([key, text]) => (own.has(key) ? [] : `it lacks ${text}`)),
    ...[...own].flatMap(([key, text]) => (models.has(key) ? [] : `only it has ${text}`)),
  ]
  if (differences.length === 0) return passVerdict(expected, expected)
  const suggestion = suggest`give ${node} what the start of ${model} reads, and restart its server by hand; or accept that:  ${gateOverrideCommandTemplate}`
  return {
    passed: false,
    observed: `beside ${model}, ${differences.join('; ')}`,
    expected,
    suggestion,
    ...atThisGate(differences),
  }
}
