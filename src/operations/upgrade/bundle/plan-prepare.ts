// Plans `upgrade prepare`: checks the versions, the bootstrap host, config.yaml and the nodes.

import { buildPrepareBundlePlan } from '../../../../runbooks/install-bundle.ts'
import { errorMessage, OperationError, refusedError } from '../../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import { readScript } from '../../../base/shell/script.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { readInstalledConfigYamlScript } from '../../../cluster/dcos/config-yaml.ts'
import { findHostUpgradeBlockers, findHostUpgradeWarnings } from '../../../cluster/dcos/host-compatibility.ts'
import { freeDiskSpaceLimit } from '../../../cluster/dcos/host-problems.ts'
import { parseKeyValues } from '../../../cluster/dcos/key-values.ts'
import { dcosVersionFile, parseDcosVariant } from '../../../cluster/dcos/master-files.ts'
import type { DcosSettings } from '../../../cluster/dcos/parse-config-yaml.ts'
import { discoverClusterWithAgents } from '../../../cluster/discovery/discover.ts'
import { fetchHostFacts } from '../../../cluster/discovery/host-facts.ts'
import { runAsRootOnNode } from '../../../cluster/discovery/node.ts'
import { sampleAgents } from '../../../cluster/discovery/sample-agents.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import { sha256Hex } from '../../../store/bytes.ts'
import {
  type AcceptRiskFlagValues,
  checkUpgradePath,
  createRiskAcceptanceChecker,
  type RiskAcceptanceChecker,
} from '../risks.ts'
import { getGenconfPath, runOnBootstrapHost, validateBootstrapPath } from './bootstrap-host.ts'
import { compareNodeDetectScriptsWithGenconf, compareSettings } from './compare-settings.ts'

const inspectBootstrapHostScript = readScript(import.meta, 'scripts/inspect-host.sh')

export interface UpgradePrepareFlags extends AcceptRiskFlagValues {
  readonly to: string
  readonly installer: string
}

/**
 * Returns the plan for `upgrade prepare`.
 * @throws DcosctlError USAGE or REFUSED; OperationError
 */
export async function planUpgradePrepare(
  ctx: ClusterContext,
  flags: UpgradePrepareFlags,
  operatorName: string,
): Promise<DcosPlan> {
  const { to } = flags
  const genconf = getGenconfPath(ctx)
  const installer = validateBootstrapPath(flags.installer)
  const requireAccepted = createRiskAcceptanceChecker(flags, operatorName)
  const { cluster, masters, agents } = await discoverClusterWithAgents(ctx)
  const nodeVersions = [...masters, ...agents].flatMap(({ version }) => version ?? [])
  const [from = to, ...otherVersions] = new Set(nodeVersions.filter(version => version !== to))
  const master = masters.find(({ version }) => version === from) ?? masters.find(({ version }) => version === to)
  if (!master || otherVersions.length > 0)
    throw refusedError(
      `The nodes don't run one version: ${formatShortList([from, ...otherVersions])}.`,
      suggest`see which:  dcosctl check`,
    )
  const pathRisks = checkUpgradePath(from, to, requireAccepted)

  const { variant, installerSha256, config } = await inspectBootstrapHost(ctx, genconf, installer)
  const runOnMaster = (shellScript: string) =>
    runAsRootOnNode(ctx, master.name, shellScript, { purpose: 'reading its installation', timeoutMs: 30_000 })
  const liveVariant = parseDcosVariant(await runOnMaster(`cat /${dcosVersionFile}`))
  if (liveVariant && variant && liveVariant !== variant)
    throw refusedError(`${installer} installs ${variant} DC/OS, but ${cluster.name} runs ${liveVariant} DC/OS.`)

  const liveConfig = await runOnMaster(readInstalledConfigYamlScript)
  const settingsComparison = compareSettings(
    { path: `${genconf}/config.yaml`, bytes: config },
    { master: master.name, text: liveConfig },
    requireAccepted,
  )
  const { settings, changedKeys } = settingsComparison
  const scriptComparison = await compareNodeDetectScriptsWithGenconf(ctx, master.name, genconf, settings)
  const hostFindings = await checkHosts(ctx, to, settings, requireAccepted)

  return buildPrepareBundlePlan({
    cluster,
    bundle: {
      master: master.name,
      genconf,
      installer,
      installerSha256,
      configSha256: sha256Hex(config),
      scripts: scriptComparison.pinnedScripts,
      from,
      to,
    },
    keepAs: `config-${master.version}-${sha256Hex(liveConfig).slice(0, 8)}.yaml`,
    changedKeys,
    doubts: [...settingsComparison.doubts, ...scriptComparison.changes, ...hostFindings.doubts],
    accepted: [...pathRisks, ...settingsComparison.risks, ...hostFindings.risks],
  })
}

/** Maps the variant on an installer's second line to the DC/OS edition. Custom builds have other names. */
const variants = new Map([
  ['None', 'open'],
  ['ee', 'enterprise'],
])

async function inspectBootstrapHost(ctx: ClusterContext, genconf: string, installer: string) {
  const output = await runOnBootstrapHost(ctx, inspectBootstrapHostScript, { genconf, installer }).catch(
    (error: unknown) => {
      throw error instanceof OperationError
        ? refusedError(`The bootstrap host is not ready: ${errorMessage(error)}.`)
        : error
    },
  )
  const { value } = parseKeyValues(output)
  return {
    variant: variants.get(value('variant') ?? ''),
    installerSha256: value('installer') ?? '',
    config: Buffer.from(value('config') ?? '', 'base64'),
  }
}

async function checkHosts(ctx: ClusterContext, to: string, settings: DcosSettings, accept: RiskAcceptanceChecker) {
  const { agents, rest } = await sampleAgents(ctx)
  const wants = {
    version: to,
    ipv6: compareNamesNaturally(to, '1.11') >= 0 && settings.get('enable_ipv6') !== false,
    checksSpace: ctx.file.checks.limits[freeDiskSpaceLimit.id] !== 0,
  }
  const nodes = [...listMasterNames(ctx), ...agents.map(({ name }) => name).toSorted(compareNamesNaturally)]
  const nodeResults = await mapParallel(nodes, maxParallelNodes, node =>
    fetchHostFacts(ctx, node).then(
      facts => ({ node, obstacles: findHostUpgradeBlockers(facts, wants), doubts: findHostUpgradeWarnings(facts, to) }),
      (error: unknown) => ({ node, obstacles: [`can't be checked: ${errorMessage(error)}`], doubts: [] }),
    ),
  )
  const describeFindings = (findingKind: 'obstacles' | 'doubts') => {
    const findings = nodeResults.flatMap(result => result[findingKind].map(text => ({ text, node: result.node })))
    return [...Map.groupBy(findings, ({ text }) => text)].map(
      ([findingText, sameFindings]) => `${formatShortList(sameFindings.map(({ node }) => node))}: ${findingText}.`,
    )
  }
  const obstacles = describeFindings('obstacles')
  const refusal = [`Not all nodes are ready for DC/OS ${to}.`, ...obstacles].join(' ')
  return {
    risks: obstacles.length > 0 ? [accept('unfit-hosts', refusal, suggest`see what to do:  dcosctl check --all`)] : [],
    doubts: [...obstacles, ...describeFindings('doubts'), ...(rest ? [`Hosts: ${rest}.`] : [])],
  }
}
