// Plans `frameworks cleanup`, and refuses if there is any sign that the framework is still alive.

import { backupObjects } from '../../../runbooks/backup.ts'
import { cleanUpFramework, type FrameworkToCleanUp } from '../../../runbooks/clean-up-framework.ts'
import { withSignatureNote } from '../../backup/create/signature-notes.ts'
import { refused } from '../../base/errors.ts'
import { counted } from '../../base/text/list-some.ts'
import { whoami } from '../../cli/whoami.ts'
import { currentDefinition } from '../../clients/marathon/apps.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { requireRecipients } from '../../cluster/config/age-recipient.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { serviceKey, serviceTop } from '../../cluster/dcos/service-name.ts'
import { leadingMarathon } from '../../cluster/discovery/marathon.ts'
import { nameOfAgent } from '../../cluster/discovery/mesos-leader.ts'
import { survey } from '../../cluster/discovery/survey.ts'
import { hex } from '../../formats/zookeeper/damage.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { FactsOfMasters } from '../../plan/facts/facts.ts'
import { notes } from '../../plan/words.ts'
import type { Framework } from './left-behind.ts'
import { hasLeftovers, sayVolumes, sayZnodes } from './list-text.ts'
import { type FrameworksSeen, surveyFrameworks } from './survey-frameworks.ts'

/**
 * Returns the plan for `frameworks cleanup`, without changing anything.
 * @throws DcosctlError REFUSED
 */
export async function planCleanup(world: World, name: string, reason: string | undefined): Promise<DcosPlan> {
  const seen = await surveyFrameworks(world)
  const framework = removable(seen, name)
  await refuseWhileInMarathon(world, framework)
  const { cluster } = world.file
  const plan = cleanUpFramework(await toCleanUp(world, framework, seen), {
    cluster: { name: cluster.name, id: cluster.id },
    masters: masterNames(world),
    notes: notesOf(framework, seen),
    accepted: reason === undefined ? [] : [{ what: 'framework-removed', by: whoami().user, reason }],
    patience: patienceOf(world.file).cluster,
  })
  return framework.znodes ? withSignatureNote(world, plan) : plan
}

const see = 'see all frameworks:  dcosctl frameworks list'

/**
 * Returns the named framework, if there is no sign that it is still alive.
 * @throws DcosctlError REFUSED
 */
export function removable({ frameworks, znodes }: FrameworksSeen, name: string): Framework {
  const found = frameworks.find(({ key }) => key === serviceKey(name))
  if (!found) throw refused(`Neither Mesos nor ZooKeeper knows a framework ${name}.`, see)
  if (found.isConnected)
    throw refused(
      `${found.name} is connected to Mesos. Only a removed framework can be cleaned up.`,
      ...(found.znodes
        ? [`to remove it:  dcos package uninstall PACKAGE --app-id=${quoteIfNeeded(appOf(found))}`]
        : []),
    )
  if (found.tasks > 0) throw refused(`Mesos still has ${counted(found.tasks, 'task')} of ${found.name}.`, see)
  if (found.sharedBy.length > 0)
    throw refused(
      `${found.name} shares its role with ${found.sharedBy.join(', ')}: dcosctl can't tell whose volumes these are.`,
    )
  if (found.znodes && found.znodes.held > 0)
    throw refused(
      `A client is connected and holds znodes in ${found.znodes.path}: the scheduler of ${found.name} probably still runs.`,
    )
  const hidden = znodes.unreadable.find(path => path.startsWith(`${serviceTop}${found.key}`))
  if (hidden) throw refused(`${hidden} can't be read.`, 'set zookeeper.auth in the cluster file to a user that may')
  if (!hasLeftovers(found)) throw refused(`${found.name} left nothing behind.`, see)
  return found
}

const appOf = ({ key }: Pick<Framework, 'key'>): string => `/${key.replaceAll('__', '/')}`

/** Refuses while the framework's app exists, because Marathon would start the scheduler again. */
async function refuseWhileInMarathon(world: World, framework: Framework): Promise<void> {
  const { marathon } = await leadingMarathon(world)
  const id = appOf(framework)
  if (await currentDefinition(marathon, 'app', id))
    throw refused(
      `Marathon still has the app ${id}, which may start the scheduler of ${framework.name} again.`,
      `remove it first:  dcos marathon app remove ${quoteIfNeeded(id)}`,
    )
}

async function toCleanUp(world: World, framework: Framework, seen: FrameworksSeen): Promise<FrameworkToCleanUp> {
  const { name, key, reservations, znodes } = framework
  return {
    name,
    key,
    agents: reservations.map(({ agent: id, hostname, roles, volumes }) => ({
      node: nameOfAgent(world, { id, address: hostname }),
      id,
      roles,
      volumes: volumes.map(({ id: volume, mib }) => ({ id: volume, mib })),
    })),
    znodes: znodes && {
      path: znodes.path,
      upTo: hex(seen.znodes.upTo),
      backup: await backupOf(world, await survey(world)),
    },
  }
}

type Backup = NonNullable<FrameworkToCleanUp['znodes']>['backup']

export async function backupOf(world: World, facts: FactsOfMasters): Promise<Backup> {
  requireRecipients(world.file)
  const store = await world.store()
  return {
    store: store.where,
    encryption: world.file.encryption ?? 'none',
    way: 'files',
    objects: backupObjects(facts, 'files'),
    absent: facts.holds.absent,
  }
}

function notesOf({ name, state, reservations, znodes }: Framework, { agentsAway }: FrameworksSeen): readonly string[] {
  const volumes = reservations.flatMap(each => each.volumes)
  return notes(
    volumes.length > 0 && `The data on ${sayVolumes(volumes)} is deleted for good. No backup contains it.`,
    ...(znodes
      ? [
          `The backup that is taken first contains its znodes (${sayZnodes(znodes)}).`,
          `To get them back:  dcosctl restore BACKUP --only ${quoteIfNeeded(`path:${znodes.path}`)}`,
        ]
      : []),
    state !== 'removed' &&
      `Mesos can't tell whether ${name} was removed for good. If its scheduler comes back, it has lost everything.`,
    agentsAway > 0 &&
      `${counted(agentsAway, 'agent')} can't be reached now. If ${name} has reserved resources there, they stay reserved.`,
  )
}
