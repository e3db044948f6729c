// Rules about instances and deployments.
import { findGroupByWithoutNumber, groupByAdvice } from '../../../../clients/marathon/group-by.ts'
import { isHostnameField } from '../constraints.ts'
import { findAgentsThatFitOneInstance } from '../placement.ts'
import { type LintRule, singleLintProblem } from '../rule.ts'
import type { NormalizedAppOrPod } from '../workload.ts'
import { findHostFolder } from './host-folders.ts'

/** True if the app's volumes or folders belong to one instance, or its label or upgrade strategy forbids a second. */
function mustNotRunTwice(appOrPod: NormalizedAppOrPod): boolean {
  const { top, upgradeStrategy } = appOrPod
  return (
    findHostFolder(appOrPod) !== undefined ||
    top.at('labels', 'MARATHON_SINGLE_INSTANCE_APP').text === 'true' ||
    (upgradeStrategy.at('minimumHealthCapacity').number === 0 &&
      upgradeStrategy.at('maximumOverCapacity').number === 0) ||
    [...top.at('container', 'volumes').items, ...top.at('volumes').items].some(
      volume => volume.at('persistent').isSet || volume.at('external').isSet,
    )
  )
}

export const singleInstanceRule: LintRule = {
  id: 'single-instance',
  severity: 'warning',
  why: 'When its agent fails, the app is down until Marathon has started it elsewhere. That takes minutes.',
  // Only flag an explicit 1: without a number in the file, an update keeps the current scale.
  find: (appOrPod, liveCluster) => {
    if (appOrPod.instances.number !== 1 || mustNotRunTwice(appOrPod)) return []
    const fitsOneAgent = liveCluster && findAgentsThatFitOneInstance(appOrPod, liveCluster).length === 1
    const suggestion = `${fitsOneAgent ? 'let a second agent fit, and ' : ''}run at least two, if the app allows it`
    return singleLintProblem(appOrPod.instances, 'There is only one instance.', suggestion)
  },
}

/** True if the old instance may have to stop before a new one can be placed. */
const isPlacementRestricted = ({ top, constraints }: NormalizedAppOrPod): boolean => {
  const container = top.at('container')
  const portMappings = [...container.at('portMappings').items, ...container.at('docker', 'portMappings').items]
  return (
    constraints.length > 0 ||
    container.at('volumes').items.length > 0 ||
    top.at('requirePorts').value === true ||
    portMappings.some(portMapping => (portMapping.at('hostPort').number ?? 0) > 0)
  )
}

export const deploymentStopsAllInstancesRule: LintRule = {
  id: 'deployment-stops-everything',
  severity: 'warning',
  why: 'With minimumHealthCapacity 0, Marathon kills all instances at once, before new ones are ready.',
  find: appOrPod => {
    const { upgradeStrategy, instances: instancesField } = appOrPod
    const minHealthCapacityField = upgradeStrategy.at('minimumHealthCapacity')
    if (minHealthCapacityField.number !== 0 || instancesField.number === 0) return []
    if (instancesField.isSet && instancesField.number !== 1)
      return singleLintProblem(
        minHealthCapacityField,
        'Every deployment stops all instances at once.',
        'keep at least half: set it to 0.5',
      )
    if (isPlacementRestricted(appOrPod) || mustNotRunTwice(appOrPod)) return []
    return singleLintProblem(
      minHealthCapacityField,
      'Every deployment stops the app before its new version is ready.',
      'set it to 1: Marathon then starts the new version first',
    )
  },
}

/**
 * Reports an app whose deployment would wait forever for a spare agent. With a minimum capacity of 1, Marathon starts a
 * new instance before it stops an old one, unless the app has persistent volumes (mesosphere/marathon
 * TaskReplaceActor.scala, computeRestartStrategy).
 */
export const noSpareAgentForDeploymentRule: LintRule = {
  id: 'deployment-cannot-proceed',
  severity: 'error',
  why: 'Marathon starts a new instance before it stops an old one. If no agent can take it, the deployment waits forever.',
  find: (appOrPod, liveCluster) => {
    const { persistentVolumes, instances: instancesField, upgradeStrategy, constraints } = appOrPod
    const wanted = instancesField.number ?? 1
    const keepsAllInstances = Math.ceil(wanted * (upgradeStrategy.at('minimumHealthCapacity').number ?? 1)) >= wanted
    const hostConstraint = constraints.find(({ field, operator }) => isHostnameField(field) && operator === 'UNIQUE')
    if (!liveCluster || !keepsAllInstances || !hostConstraint || persistentVolumes.length > 0 || wanted === 0) return []
    // Report only if exactly as many agents fit as there are instances. If fewer fit, the rule `no-agent-fits` reports
    // it.
    if (findAgentsThatFitOneInstance(appOrPod, liveCluster).length !== wanted) return []
    return singleLintProblem(
      hostConstraint.source,
      `Each of ${wanted} instances needs an agent of its own, and only ${wanted} fit. None is left for a new version.`,
      wanted === 1
        ? 'set minimumHealthCapacity to 0, so that the old version stops first'
        : 'lower upgradeStrategy.minimumHealthCapacity, for example to 0.5, or run fewer instances than agents',
    )
  },
}

/** Also warns on an older Marathon, since the next upgrade would bring the fault. */
export const groupByWithoutNumberRule: LintRule = {
  id: 'group-by-without-number',
  severity: 'warning',
  why: 'Since DC/OS 2.1.2, Marathon divides by zero when it starts such an app. It then starts no task of any app until it fails over.',
  find: ({ kind, top }) => {
    const constraint = findGroupByWithoutNumber(kind, top)
    if (!constraint) return []
    const message = 'GROUP_BY has no number. Since DC/OS 2.1.2, that stops Marathon from starting any task.'
    return singleLintProblem(constraint, message, groupByAdvice)
  },
}
