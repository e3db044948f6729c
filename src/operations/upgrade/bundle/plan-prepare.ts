// Plans `upgrade prepare`: checks the versions, the bootstrap host, config.yaml and the nodes.

import { prepareBundle } from '../../../../runbooks/bundle.ts'
import { because, Failed, refused } from '../../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../../base/parallel.ts'
import { listSome } from '../../../base/text/list-some.ts'
import { masterNames, type World } from '../../../cluster/context/world.ts'
import {
  changedSettings,
  dangerOfChanging,
  readSettings,
  runningConfigFile,
  runningConfigScript,
  type Settings,
} from '../../../cluster/dcos/config-yaml.ts'
import { freeSpace } from '../../../cluster/dcos/host-complaints.ts'
import { doubtsAbout, obstaclesOn } from '../../../cluster/dcos/host-fit.ts'
import { variantIn, versionFile } from '../../../cluster/dcos/master-files.ts'
import { readSaid } from '../../../cluster/dcos/said.ts'
import { askAsRoot } from '../../../cluster/discovery/node.ts'
import { nodeHost } from '../../../cluster/discovery/node-host.ts'
import { someAgents } from '../../../cluster/discovery/some-agents.ts'
import { surveyWithAgents } from '../../../cluster/discovery/survey.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { compareNames } from '../../../plan/facts/ranks.ts'
import { webUrl } from '../../../plan/values.ts'
import { sha256 } from '../../../store/bytes.ts'
import { type Accept, accepting, checkPath, type RiskFlags } from '../risks.ts'
import { askBootstrap, checkedPath, genconfOf } from './bootstrap-host.ts'
import { compareDetectScripts } from './compare-scripts.ts'
import { surveyScript } from './scripts.ts'

export interface PrepareFlags extends RiskFlags {
  readonly to: string
  readonly installer: string
}

/**
 * Returns the plan for `upgrade prepare`.
 * @throws DcosctlError USAGE or REFUSED; Failed
 */
export async function planPrepare(world: World, flags: PrepareFlags, by: string): Promise<DcosPlan> {
  const { to } = flags
  const [genconf, installer] = [genconfOf(world), checkedPath(flags.installer)]
  const accept = accepting(flags, by)
  const { cluster, masters, agents } = await surveyWithAgents(world)
  const versions = [...masters, ...agents].flatMap(({ version }) => version ?? [])
  const [from = to, ...others] = new Set(versions.filter(version => version !== to))
  const master = masters.find(({ version }) => version === from) ?? masters.find(({ version }) => version === to)
  if (!master || others.length > 0)
    throw refused(`The nodes don't run one version: ${listSome([from, ...others])}.`, 'see which:  dcosctl check')
  const pathRisks = checkPath(from, to, accept)

  const { variant, installerSha256, config } = await surveyBootstrap(world, genconf, installer)
  const askMaster = (script: string) =>
    askAsRoot(world, master.name, script, { purpose: 'reading its installation', timeoutMs: 30_000 })
  const installed = variantIn(await askMaster(`cat /${versionFile}`))
  if (installed && variant && installed !== variant)
    throw refused(`${installer} installs ${variant} DC/OS, but ${cluster.name} runs ${installed} DC/OS.`)

  const running = await askMaster(runningConfigScript)
  const settings = readSettings(config.toString(), `${genconf}/config.yaml`)
  if (!webUrl.safeParse(settings.get('bootstrap_url')).success)
    throw refused(`bootstrap_url in ${genconf}/config.yaml must be an http or https URL: nodes download from it.`)
  const changed = changedSettings(readSettings(running, `The configuration on ${master.name}`), settings)
  const settingRisks = changed.flatMap(key => {
    const danger = dangerOfChanging(key)
    const compare = `see what runs now:  dcosctl node exec ${master.name} -- cat ${runningConfigFile}`
    return danger ? accept(`changed-${key}`, `config.yaml changes ${key}: ${danger}.`, compare) : []
  })
  const scripts = await compareDetectScripts(world, master.name, genconf, settings)
  const hosts = await checkHosts(world, to, settings, accept)

  return prepareBundle({
    cluster,
    bundle: {
      master: master.name,
      genconf,
      installer,
      installerSha256,
      configSha256: sha256(config),
      scripts: scripts.pinned,
      from,
      to,
    },
    keepAs: `config-${master.version}-${sha256(running).slice(0, 8)}.yaml`,
    changed,
    doubts: [...scripts.changes, ...hosts.doubts],
    accepted: [...pathRisks, ...settingRisks, ...hosts.risks],
  })
}

/** Maps the variant on an installer's second line to the DC/OS edition. Custom builds have other names. */
const variants = new Map([
  ['None', 'open'],
  ['ee', 'enterprise'],
])

async function surveyBootstrap(world: World, genconf: string, installer: string) {
  const answer = await askBootstrap(world, surveyScript, genconf, installer).catch((error: unknown) => {
    throw error instanceof Failed ? refused(`The bootstrap host is not ready: ${because(error)}.`) : error
  })
  const { value } = readSaid(answer)
  return {
    variant: variants.get(value('variant') ?? ''),
    installerSha256: value('installer') ?? '',
    config: Buffer.from(value('config') ?? '', 'base64'),
  }
}

async function checkHosts(world: World, to: string, settings: Settings, accept: Accept) {
  const { agents, rest } = await someAgents(world)
  const wants = {
    version: to,
    ipv6: compareNames(to, '1.11') >= 0 && settings.get('enable_ipv6') !== false,
    room: world.file.checks.limits[freeSpace.id] !== 0,
  }
  const nodes = [...masterNames(world), ...agents.map(({ name }) => name).toSorted(compareNames)]
  const results = await mapParallel(nodes, nodesAtOnce, node =>
    nodeHost(world, node).then(
      host => ({ node, obstacles: obstaclesOn(host, wants), doubts: doubtsAbout(host, to) }),
      (error: unknown) => ({ node, obstacles: [`can't be checked: ${because(error)}`], doubts: [] }),
    ),
  )
  const sentences = (kind: 'obstacles' | 'doubts') => {
    const findings = results.flatMap(result => result[kind].map(text => ({ text, node: result.node })))
    return [...Map.groupBy(findings, ({ text }) => text)].map(
      ([text, same]) => `${listSome(same.map(({ node }) => node))}: ${text}.`,
    )
  }
  const obstacles = sentences('obstacles')
  const refusal = [`Not all nodes are ready for DC/OS ${to}.`, ...obstacles].join(' ')
  return {
    risks: obstacles.length > 0 ? [accept('unfit-hosts', refusal, 'see what to do:  dcosctl check --all')] : [],
    doubts: [...obstacles, ...sentences('doubts'), ...(rest ? [`Hosts: ${rest}.`] : [])],
  }
}
