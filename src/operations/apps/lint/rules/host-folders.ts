// Rules about data that an app keeps in a folder of its agent.
import type { DefinitionValueWithPath } from '../../../../clients/marathon/definition-node.ts'
import { isHostnameField } from '../constraints.ts'
import { findAgentsThatFitOneInstance } from '../placement.ts'
import { type LintRule, type LiveMarathonAndAgents, singleLintProblem } from '../rule.ts'
import type { NormalizedAppOrPod } from '../workload.ts'

/** Devices, sockets, settings and logs of the host, and files that nobody would miss. */
const notState =
  /^\/(dev|proc|sys|run|etc|tmp|var\/(run|tmp|lib\/(docker|mesos)))(\/|$)|\/(logs?|cache)(\/|$)|\.(sock|log)$|^\/$/

/** Returns the first path on the agent in which the app can keep data. A relative one is in its sandbox. */
export const findHostFolder = (app: NormalizedAppOrPod): DefinitionValueWithPath | undefined => listHostFolders(app)[0]

export function listHostFolders({ top }: NormalizedAppOrPod): readonly DefinitionValueWithPath[] {
  const podMounts = top.at('containers').items.flatMap(container => container.at('volumeMounts').items)
  const isWrittenByPod = (volume: DefinitionValueWithPath) =>
    podMounts.some(mount => mount.at('name').text === volume.at('name').text && mount.at('readOnly').value !== true)
  const appVolumes = top
    .at('container', 'volumes')
    .items.filter(volume => volume.at('mode').text?.toUpperCase() === 'RW')
  return [
    ...appVolumes.map(volume => volume.at('hostPath')),
    ...top
      .at('volumes')
      .items.filter(isWrittenByPod)
      .map(volume => volume.at('host')),
  ].filter(({ text = '' }) => text.startsWith('/') && !notState.test(text))
}

const countInstances = ({ instances }: NormalizedAppOrPod): number => Math.max(1, instances.number ?? 1)

const hasAgentOfItsOwn = ({ constraints }: NormalizedAppOrPod): boolean =>
  constraints.some(
    ({ field, operator, value }) =>
      isHostnameField(field) && (operator === 'UNIQUE' || (operator === 'MAX_PER' && value === '1')),
  )

/** Without the agents, any constraint that names a value may select just the right ones. */
export function isTiedToAgents(app: NormalizedAppOrPod, liveCluster: LiveMarathonAndAgents | undefined): boolean {
  if (app.persistentVolumes.length > 0) return true
  if (liveCluster) {
    // Without a constraint, Marathon may put all instances on any one agent, however many there are.
    const maxAgents = app.constraints.length > 0 ? countInstances(app) : 1
    return findAgentsThatFitOneInstance(app, liveCluster).length <= maxAgents
  }
  // Several instances on agents of their own may be meant for all agents.
  if (countInstances(app) > 1 && hasAgentOfItsOwn(app)) return true
  return app.constraints.some(({ operator, value }) => ['IS', 'LIKE', 'CLUSTER'].includes(operator) && value)
}

const formatConstraint = ({ kind }: NormalizedAppOrPod, operator: string, value?: string): string =>
  JSON.stringify(
    kind === 'pod' ? { fieldName: 'hostname', operator, value } : ['hostname', operator, ...(value ? [value] : [])],
  ).replaceAll(/(?<="[,:])/g, ' ')

export const hostFolderLeftBehindRule: LintRule = {
  id: 'host-folder-left-behind',
  severity: 'warning',
  why: 'A folder of the host does not move with the app. On another agent, the app starts without its data. For a network share, make an exception.',
  find: (app, liveCluster) => {
    const folder = findHostFolder(app)
    if (!folder || isTiedToAgents(app, liveCluster)) return []
    const constraint =
      countInstances(app) === 1
        ? formatConstraint(app, 'CLUSTER', 'HOST')
        : formatConstraint(app, 'LIKE', 'HOST1|HOST2')
    return singleLintProblem(
      folder,
      `The app writes to ${folder.text} on its agent, but can move to another one.`,
      `tie it to where its data is, with the constraint ${constraint}`,
    )
  },
}

export const hostFolderSharedRule: LintRule = {
  id: 'host-folder-shared',
  severity: 'warning',
  why: 'Two instances on one agent write to the same files, which ruins most databases. By default, a deployment starts the new instance while the old one runs.',
  find: app => {
    const folder = findHostFolder(app)
    if (!folder || hasAgentOfItsOwn(app)) return []
    if (countInstances(app) > 1)
      return singleLintProblem(
        folder,
        `Two instances can run on one agent, and both write to ${folder.text}.`,
        `run only one, or give each an agent of its own, with the constraint ${formatConstraint(app, 'UNIQUE')}`,
      )
    const stopsFirst = ['minimumHealthCapacity', 'maximumOverCapacity'].every(
      name => app.upgradeStrategy.at(name).number === 0,
    )
    // Marathon never starts a second instance beside one with a persistent volume.
    if (stopsFirst || app.persistentVolumes.length > 0) return []
    return singleLintProblem(
      folder,
      `During a deployment, the old and the new instance both write to ${folder.text}.`,
      `stop the old one first: set ${app.kind === 'pod' ? 'scheduling.upgrade' : 'upgradeStrategy'} to {"minimumHealthCapacity": 0, "maximumOverCapacity": 0}`,
    )
  },
}
