// Warns of critical security faults in the release of ZooKeeper that an ensemble runs.

import { type NodeCheckProblem, notMeasuredWarning } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ZookeeperServerState } from '../../clients/zookeeper/session/four-letter.ts'
import { getZookeeperProperty, type ZookeeperSetup } from '../../cluster/ensemble/installation.ts'
import { describeCriticalSecurityFault, isApacheBuild } from '../../cluster/ensemble/release-faults.ts'
import { isZooFlagOn } from '../../formats/zookeeper/zoo-cfg.ts'
import { evaluateRespondingNodes, getSuccessfulAnswerValues } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'

const isBuildOfDistribution = ({ build }: ZookeeperServerState): boolean => build !== undefined && !isApacheBuild(build)

function findSecurityProblem(server: ZookeeperServerState, setup: ZookeeperSetup | undefined): NodeCheckProblem {
  const { version } = server
  if (version === undefined) return notMeasuredWarning('its version')
  if (isBuildOfDistribution(server)) return undefined
  if (setup) return describeCriticalSecurityFault(version, key => isZooFlagOn(getZookeeperProperty(setup, key)))

  // Without SSH, the server's settings are not known.
  const certainFault = describeCriticalSecurityFault(version, () => false)
  if (certainFault !== undefined) return certainFault
  const possibleFault = describeCriticalSecurityFault(version, () => true)
  return possibleFault && { message: `if its settings turn that on, ${possibleFault}`, severity: 'note' }
}

const describeBuild = (server: ZookeeperServerState): string =>
  isBuildOfDistribution(server)
    ? `${server.version} of a distribution, whose number does not show its fixes`
    : `${server.version}`

export const zookeeperSecurityHealthCheck: HealthCheck = {
  id: 'zookeeper-security',
  title: 'ZooKeeper: its release has no known critical security fault',
  category: 'zookeeper',
  severity: 'warning',
  why: "Some releases let any client pass an ACL. A distribution's package is not judged, because it gets fixes without a new number.",
  source: 'https://zookeeper.apache.org/security.html',
  async ask({ ctx, fetchSrvr }) {
    // A leader with leaderServes=no does not tell its version.
    const answers = (await fetchSrvr()).filter(answer => !('value' in answer && answer.value.takesNoClients))
    const wording = {
      observed: [...new Set(getSuccessfulAnswerValues(answers).map(describeBuild))].join(', '),
      expected: 'a release with the fix',
      suggestion: 'take a backup, then upgrade one member at a time, the leader last',
    }
    return evaluateRespondingNodes(answers, wording, suggest`see why:  dcosctl check`, (server, node) =>
      findSecurityProblem(server, ctx.setupAtLogin?.get(node)),
    )
  },
}
