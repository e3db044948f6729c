// Plans `node reinstall`, and refuses if it would not be safe.

import { emptyMachine, type ReinstallOptions, reinstallMaster } from '../../../../runbooks/reinstall.ts'
import { because, refused, wrongUsage } from '../../../base/errors.ts'
import { listAll } from '../../../base/text/list-some.ts'
import { isOlder } from '../../../clients/mesos/master.ts'
import { patienceOf } from '../../../cluster/config/time-limits.ts'
import { masterNames, type World } from '../../../cluster/context/world.ts'
import { dcosPrograms, keptIn } from '../../../cluster/dcos/install-script.ts'
import { fetchScript } from '../../../cluster/dcos/upgrade-script.ts'
import { discoverAgents } from '../../../cluster/discovery/mesos-leader.ts'
import { surveyMarathon } from '../../../cluster/discovery/survey.ts'
import { othersAreWell } from '../../../cluster/gates/others-are-well.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import type { NodeName } from '../../../plan/types.ts'
import { webUrl } from '../../../plan/values.ts'
import { notes } from '../../../plan/words.ts'
import { sha256 } from '../../../store/bytes.ts'
import { chooseNodes } from '../choose-nodes.ts'
import { pinTlsFiles } from './exhibitor-tls.ts'
import { type Inventory, inventoryOf } from './inventory.ts'
import { planAgent } from './plan-agent.ts'
import { requireSameConfiguration } from './same-configuration.ts'

export interface ReinstallFlags {
  readonly 'script-url'?: string | undefined
  readonly agent?: 'private' | 'public' | undefined
  readonly identity?: string | undefined
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
}

const byHand = 'see "Reinstalling by hand" in runbooks/nodes.md'

/**
 * Returns the plan for `node reinstall`, without changing anything.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planReinstall(world: World, name: string, flags: ReinstallFlags, by: string): Promise<DcosPlan> {
  const { accept, reason, identity } = flags
  const [node = name] = await chooseNodes(world, { names: [name] })
  const accepted = accept?.includes(emptyMachine) && reason ? [{ what: emptyMachine, by, reason }] : []
  if (accepted.length > 0) world.mayBeEmpty?.add(node)
  const masters = masterNames(world)
  const others = masters.filter(master => master !== node)
  const isMaster = masters.includes(node)
  if (isMaster) await refuseUnlessSpare(world, node, others)
  const own = await inventoryOf(world, node)
  const role = roleOf(own, isMaster, flags.agent)
  const peers = await Promise.all(others.map(master => inventoryOf(world, master)))
  const { script, packages, differing } = await pinScript(world, peers, flags['script-url'])
  const options: ReinstallOptions = {
    cluster: world.file.cluster,
    masters,
    install: { do: 'install-node', node, address: world.nodes.get(node)?.address ?? '', role, ...script },
    packages,
    losses: notes(
      own.hasPrograms && `What you changed in ${dcosPrograms}. It is kept in ${keptIn}.`,
      own.version !== undefined &&
        own.version !== script.version &&
        `DC/OS ${own.version}, which it has now. Data of a newer version may not open.`,
    ),
    notes: notes(
      reason !== undefined && accepted.length === 0 && `Reason: ${reason}`,
      differing.length > 0 && `${node} gets another configuration than that of ${listAll(differing)}.`,
      'Nothing is deleted. Data below /var/lib stays in use.',
      'The installer restarts Docker and journald.',
    ),
    accepted,
    patience: patienceOf(world.file),
  }
  if (!isMaster) return planAgent(world, own, options, identity)
  const lacking = [...new Set(peers.flatMap(peer => peer.ownFiles))].filter(path => !own.ownFiles.includes(path))
  const losses = notes(
    ...options.losses,
    !own.hasZookeeper &&
      `Its own copy of the cluster's data, unless you first mount its disk. It gets a new one from ${listAll(others)}.`,
    ...lacking.map(path => `What you put into ${path}. Other masters have it; see nodes/${node}.tar in a backup.`),
  )
  const needsTls = !own.hasTls && peers.some(peer => peer.hasTls)
  return reinstallMaster(
    { ...options, losses },
    {
      tls: needsTls ? await pinTlsFiles(world, node, identity) : undefined,
      agents: (await discoverAgents(world)).filter(({ standing }) => standing === 'active'),
      marathon: await surveyMarathon(world),
    },
  )
}

async function refuseUnlessSpare(world: World, node: NodeName, others: readonly NodeName[]): Promise<void> {
  if (others.length === 0) throw refused(`${node} is the only master: there is no other one to copy from.`, byHand)
  const { signal } = new AbortController()
  const { well, saw } = await othersAreWell({ ask: 'others-are-well', node, others }, world, signal, true)
  if (well) return
  throw refused(
    `${node} can be reinstalled only while all other masters are healthy: ${saw}.`,
    'fix them first:  dcosctl status',
    `if several masters are lost, ${byHand}`,
  )
}

function roleOf(
  { name, roles }: Inventory,
  isMaster: boolean,
  given: ReinstallFlags['agent'],
): ActionOf<'install-node'>['role'] {
  if (isMaster && given) throw wrongUsage(`${name} is a master. Leave out --agent.`)
  if (isMaster) return 'master'
  const kind = roles.length === 0 ? given : roles.includes('slave_public') ? 'public' : 'private'
  if (!kind)
    throw wrongUsage(
      `${name} no longer says which kind of agent it was.`,
      'add:  --agent private',
      'or:  --agent public',
    )
  if (given && given !== kind) throw refused(`${name} is a ${kind} agent. Mesos would not accept it as a ${given} one.`)
  return kind === 'public' ? 'slave_public' : 'slave'
}

async function pinScript(world: World, masters: readonly Inventory[], given: string | undefined) {
  const [first] = masters
  if (!first?.version || !first.commit || masters.some(({ commit }) => commit !== first.commit)) {
    const versions = masters.map(
      ({ name, version, commit }) => `${name} runs ${(commit && version) ?? 'an unknown one'}`,
    )
    throw refused(
      `The masters have to run one version, but ${listAll(versions)}.`,
      'finish their upgrade first',
      `or ${byHand}`,
    )
  }
  const { name, version, commit, bootstrapUrl = '', resolvers } = first
  if (isOlder(version, '1.10')) throw refused(`The masters run DC/OS ${version}, and this needs 1.10 or newer.`, byHand)
  const url = given ?? `${bootstrapUrl}/dcos_install.sh`
  const another = `say where the dcos_install.sh of ${version} is served:  --script-url URL`
  if (!webUrl.safeParse(url).success) throw wrongUsage(`${url} is not an http or https URL.`, another)
  // The script runs as root, so a single master must not be able to choose its URL.
  if (!given && masters.some(master => master.bootstrapUrl !== bootstrapUrl))
    throw refused('The masters name different bootstrap hosts.', another)
  const text = await fetchScript(await world.hosts.host(name), url).catch((error: unknown) => {
    throw refused(`${name} ${because(error)}.`, 'start the web server on the bootstrap host', `or ${another}`)
  })
  const [, found] = /^# {3}dcos image commit: (\w+)$/m.exec(text) ?? []
  // A node upgrade script has the same commit line, so also look for an install-only flag.
  if (!found || !text.includes('--disable-preflight')) throw refused(`${url} is not a dcos_install.sh.`, another)
  if (found !== commit)
    throw refused(
      `${url} does not install ${version}, which the masters run: its commit is ${found.slice(0, 12)}, theirs is ${commit.slice(0, 12)}.`,
      'if you have just upgraded the masters:  dcosctl upgrade finish',
      `or ${another}`,
    )
  const compared = await requireSameConfiguration(world, { url, text, via: name }, masters)
  return { script: { version, url, sha256: sha256(text), resolvers }, ...compared }
}
