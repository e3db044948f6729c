// Plans an upgrade.

import { backupObjects } from '../../../runbooks/backup.ts'
import { rehearseUpgrade } from '../../../runbooks/rehearse-upgrade.ts'
import { upgrade } from '../../../runbooks/upgrade.ts'
import { withSignatureNote } from '../../backup/create/signature-notes.ts'
import { because, DcosctlError, refused, wrongUsage } from '../../base/errors.ts'
import { listSome } from '../../base/text/list-some.ts'
import { withoutCredentials } from '../../base/without-credentials.ts'
import { registryOf } from '../../clients/mesos/registry.ts'
import { patienceOf, seconds } from '../../cluster/config/time-limits.ts'
import { copyNames } from '../../cluster/context/stores.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { fetchScript, packagesOfScript, versionsOfScript } from '../../cluster/dcos/upgrade-script.ts'
import { withEstimates } from '../../cluster/discovery/estimates.ts'
import { firstThatAnswers } from '../../cluster/discovery/first-that-answers.ts'
import { discoverAgents, leadingMesos, readAgents } from '../../cluster/discovery/mesos-leader.ts'
import { surveyWithAgents } from '../../cluster/discovery/survey.ts'
import type { UpgradeScript } from '../../plan/actions.ts'
import type { Baseline } from '../../plan/checks.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { Facts } from '../../plan/facts/facts.ts'
import { compareNames } from '../../plan/facts/ranks.ts'
import type { Acceptance } from '../../plan/types.ts'
import { webUrl } from '../../plan/values.ts'
import { sha256 } from '../../store/bytes.ts'
import { bundleToServe } from './bundle/plan-finish.ts'
import { accepting, checkPath, type RiskFlags } from './risks.ts'

export interface UpgradeFlags extends RiskFlags {
  readonly to?: string | undefined
  readonly scriptUrl?: string | undefined
  /** Skips the final step that serves the new bundle, so the bootstrap host is not touched. */
  readonly withoutBundle?: boolean
}

/**
 * Returns the plan for `dcosctl upgrade`.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planUpgrade(world: World, flags: UpgradeFlags, by: string): Promise<DcosPlan> {
  const { file } = world
  const url = scriptUrlOf(world, flags)
  const facts = await surveyWithAgents(world)
  const store = await world.store()
  const script = await readScript(world, facts.masters[0]?.name ?? '', url, flags.to)
  const accepted = checkScript(facts, script, flags, by)
  const plan = upgrade(facts, {
    script,
    backup: {
      store: store.where,
      encryption: file.encryption ?? 'none',
      way: 'files',
      objects: backupObjects(facts, 'files'),
      absent: facts.holds.absent,
    },
    copies: copyNames(world),
    agents: { ...file.upgrade.agents, soak: seconds(file.upgrade.agents.soak) },
    patience: patienceOf(file),
    accepted,
    unreachable: await findUnreachableIds(world),
    ...(!flags.withoutBundle && (await bundleToServe(world, facts, script))),
  })
  const done = [...facts.masters, ...facts.agents].filter(({ version }) => version !== script.from)
  const estimated = await withEstimates(plan, new Set(done.map(({ name }) => name)))
  return withSignatureNote(world, { ...estimated, madeFrom: { command: 'upgrade', scriptUrl: url } })
}

async function findUnreachableIds(world: World): Promise<Baseline['unreachable']> {
  if ((await readAgents(world)).unreachable === 0) return []
  return (await registryOf(await leadingMesos(world))).unreachable.map(({ id, since }) => ({ id, since }))
}

/**
 * Plans `upgrade --rehearse`. It queries little, so that a broken node shows up in the rehearsal instead of failing the
 * planning.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planRehearsal(world: World, flags: UpgradeFlags): Promise<DcosPlan> {
  const url = scriptUrlOf(world, flags)
  if (!webUrl.safeParse(url).success) throw wrongUsage(`${withoutCredentials(url)} is not an http or https URL.`)
  const masters = masterNames(world)
  const [agents, store, script] = await Promise.all([
    discoverAgents(world),
    world.store(),
    firstThatAnswers(masters, node => readScript(world, node, url, flags.to)).catch((error: unknown) => {
      throw error instanceof AggregateError ? error.errors[0] : error
    }),
  ])
  const notes: string[] = []
  checkPath(script.from, script.to, (what, why) => {
    notes.push(`${why} The upgrade will need --accept ${what}.`)
    return { what, by: '', reason: '' }
  })
  const names = agents.map(({ name }) => name).toSorted(compareNames)
  return rehearseUpgrade({ cluster: world.file.cluster, masters, agents: names, script, store: store.where, notes })
}

function scriptUrlOf({ file }: World, flags: UpgradeFlags): string {
  const url = flags.scriptUrl ?? file.upgrade.scriptUrl
  if (url) return url
  throw wrongUsage(
    'Tell dcosctl where the node upgrade script is.',
    'generate it:  dcosctl upgrade prepare --to VERSION --installer PATH',
    'or on the bootstrap node:  sudo bash dcos_generate_config.sh --generate-node-upgrade-script INSTALLED_VERSION',
    'pass the URL that it prints last:  dcosctl upgrade --plan --script-url URL',
    'or add the URL to the cluster file:  upgrade: { scriptUrl: URL }',
  )
}

/** Downloads the upgrade script and reads its versions. `to` is the version that the operator expects, if any. */
async function readScript(world: World, node: string, url: string, to: string | undefined): Promise<UpgradeScript> {
  let text: string
  try {
    text = await fetchScript(await world.hosts.host(node), url)
  } catch (error) {
    throw new DcosctlError('REFUSED', {
      what: `${node} can't download the upgrade script: ${because(error)}.`,
      state: 'Nothing was changed.',
      next: [`try it on a node:  curl -fsI ${withoutCredentials(url)}`],
      cause: error,
    })
  }
  const versions = versionsOfScript(text)
  if (!versions) {
    throw refused(
      `${url} is not a node upgrade script: it contains no versions.`,
      'generate it again on the bootstrap node, with --generate-node-upgrade-script',
    )
  }
  if (to !== undefined && to !== versions.to) throw refused(`The script upgrades to ${versions.to}, not to ${to}.`)
  const script = { url, sha256: sha256(text), ...versions }
  if (versions.from !== versions.to) return script
  const packages = packagesOfScript(text)
  if (packages !== undefined) return { ...script, packages }
  throw refused(
    `${url} installs a new configuration of ${versions.to}, but names no packages: nobody could tell which nodes have it.`,
    'generate it again on the bootstrap node, with --generate-node-upgrade-script',
  )
}

/** Checks that the script fits the cluster. Returns the risks that you accepted. */
function checkScript(
  { masters, agents }: Facts,
  script: UpgradeScript,
  flags: UpgradeFlags,
  by: string,
): readonly Acceptance[] {
  const strangers = [...masters, ...agents].filter(({ version }) => version !== script.from && version !== script.to)
  if (strangers.length > 0) {
    const said = strangers.map(({ name, version }) => `${name} runs ${version ?? 'an unknown version'}`)
    throw refused(
      `The script upgrades from ${script.from}, but ${listSome(said)}.`,
      'generate a script for the version that is running now',
    )
  }
  const accept = accepting(flags, by)
  const outage =
    'There is only one master: while it is upgraded, the cluster has no ZooKeeper, no Mesos leader and no Marathon.'
  return [
    ...checkPath(script.from, script.to, accept),
    ...(masters.length === 1 ? [accept('single-master-outage', outage)] : []),
  ]
}
