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
import { dcosVersionFile, expandedConfigFile, parseDcosVariant } from '../../../cluster/dcos/master-files.ts'
import type { DcosSettings } from '../../../cluster/dcos/parse-config-yaml.ts'
import { discoverClusterWithAgents } from '../../../cluster/discovery/discover.ts'
import { sampleAgents } from '../../../cluster/discovery/mesos/sample-agents.ts'
import { fetchHostFacts } from '../../../cluster/discovery/nodes/host-facts.ts'
import { runAsRootOnNode } from '../../../cluster/discovery/nodes/node.ts'
import type { ConsentFlags } from '../../../plan/consent.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { compareNamesNaturally } from '../../../plan/facts/ranks.ts'
import type { Risk } from '../../../plan/risks.ts'
import { sha256Hex } from '../../../store/bytes.ts'
import { checkUpgradePath } from '../risks.ts'
import { getGenconfPath, runOnBootstrapHost, validateBootstrapPath } from './bootstrap-host.ts'
import { compareNodeDetectScriptsWithGenconf, compareSettings } from './compare-settings.ts'

const inspectBootstrapHostScript = readScript(import.meta, 'scripts/inspect-host.sh')

export interface UpgradePrepareFlags extends ConsentFlags {
  readonly to: string
  readonly installer: string
}

/**
 * Returns the plan for `upgrade prepare`.
 * @throws DcosctlError USAGE or REFUSED; OperationError
 */
export async function planUpgradePrepare(ctx: ClusterContext, flags: UpgradePrepareFlags): Promise<DcosPlan> {
  const { to } = flags
  const genconfPath = getGenconfPath(ctx)
  const installerPath = validateBootstrapPath(flags.installer)
  const { cluster, masters, agents } = await discoverClusterWithAgents(ctx)
  const nodeVersions = [...masters, ...agents].flatMap(({ version }) => version ?? [])
  const [fromVersion = to, ...otherVersions] = new Set(nodeVersions.filter(nodeVersion => nodeVersion !== to))
  const master = masters.find(({ version }) => version === fromVersion) ?? masters.find(({ version }) => version === to)
  if (!master || otherVersions.length > 0)
    throw refusedError(
      `The nodes don't run one version: ${formatShortList([fromVersion, ...otherVersions])}.`,
      suggest`see which:  dcosctl check`,
    )
  const upgradePathRisks = checkUpgradePath(fromVersion, to)

  const { variant, installerSha256, config: configBytes } = await inspectBootstrapHost(ctx, genconfPath, installerPath)
  const runOnMaster = (shellScript: string) =>
    runAsRootOnNode(ctx, master.name, shellScript, { purpose: 'reading its installation', timeoutMs: 30_000 })
  const liveDcosEdition = await findInstalledEdition(runOnMaster)
  if (liveDcosEdition && variant && liveDcosEdition !== variant)
    throw refusedError(`${installerPath} installs ${variant} DC/OS, but ${cluster.name} runs ${liveDcosEdition} DC/OS.`)
  const editionDoubt = `${master.name} does not say which edition it runs, so the installer may be of the other one.`
  const editionRisks: Risk[] = liveDcosEdition
    ? []
    : [{ name: 'unknown-edition', extent: 'unknown', description: editionDoubt }]

  const liveConfigYaml = await runOnMaster(readInstalledConfigYamlScript)
  const settingsComparison = compareSettings(
    { path: `${genconfPath}/config.yaml`, contents: configBytes },
    { master: master.name, text: liveConfigYaml },
  )
  const { settings, changedKeys } = settingsComparison
  const detectScriptComparison = await compareNodeDetectScriptsWithGenconf(ctx, master.name, genconfPath, settings)
  const hostReadinessFindings = await checkHosts(ctx, to, settings)

  return buildPrepareBundlePlan({
    cluster,
    bundle: {
      master: master.name,
      genconf: genconfPath,
      installer: installerPath,
      installerSha256,
      configSha256: sha256Hex(configBytes),
      scripts: detectScriptComparison.pinnedScripts,
      from: fromVersion,
      to,
    },
    savedConfigName: `config-${master.version}-${sha256Hex(liveConfigYaml).slice(0, 8)}.yaml`,
    changedKeys,
    warnings: [
      ...(variant ? [] : [`${installerPath} is a custom build. Make sure that it is of the cluster's edition.`]),
      ...detectScriptComparison.changeNotes,
      ...hostReadinessFindings.doubts,
    ],
    risks: [...upgradePathRisks, ...editionRisks, ...settingsComparison.risks, ...hostReadinessFindings.risks],
  })
}

/** Maps an installer's variant to the edition. Nodes have `None` as an empty text. Custom builds have other names. */
const variants = new Map([
  ['None', 'open'],
  ['', 'open'],
  ['ee', 'enterprise'],
])

/** Older releases record only the variant of their installer (dcos/dcos gen/calc.py, gen/build_deploy/bash.py). */
async function findInstalledEdition(runOnMaster: (script: string) => Promise<string>): Promise<string | undefined> {
  const edition = parseDcosVariant(await runOnMaster(`cat /${dcosVersionFile}`))
  if (edition) return edition
  const line = await runOnMaster(`grep '^ *"bootstrap_variant":' /${expandedConfigFile} || true`)
  return variants.get(/"bootstrap_variant": *"(\w*)"/.exec(line)?.[1] ?? 'unknown')
}

async function inspectBootstrapHost(ctx: ClusterContext, genconfPath: string, installer: string) {
  const output = await runOnBootstrapHost(ctx, inspectBootstrapHostScript, { genconf: genconfPath, installer }).catch(
    (error: unknown) => {
      throw error instanceof OperationError
        ? refusedError(`The bootstrap host is not ready: ${errorMessage(error)}.`)
        : error
    },
  )
  const { getValue } = parseKeyValues(output)
  return {
    variant: variants.get(getValue('variant') || 'unknown'),
    installerSha256: getValue('installer') ?? '',
    config: Buffer.from(getValue('config') ?? '', 'base64'),
  }
}

async function checkHosts(ctx: ClusterContext, to: string, dcosSettings: DcosSettings) {
  const { agents: sample, sampleNote } = await sampleAgents(ctx)
  const wants = {
    version: to,
    ipv6: compareNamesNaturally(to, '1.11') >= 0 && dcosSettings.get('enable_ipv6') !== false,
    needsFreeSpace: ctx.file.checks.limits[freeDiskSpaceLimit.id] !== 0,
  }
  const checkedNodeNames = [...listMasterNames(ctx), ...sample.map(({ name }) => name).toSorted(compareNamesNaturally)]
  const findingsPerNode = await mapParallel(checkedNodeNames, maxParallelNodes, node =>
    fetchHostFacts(ctx, node).then(
      facts => ({ node, obstacles: findHostUpgradeBlockers(facts, wants), doubts: findHostUpgradeWarnings(facts, to) }),
      (error: unknown) => ({ node, obstacles: [`can't be checked: ${errorMessage(error)}`], doubts: [] }),
    ),
  )
  const describeFindings = (findingKind: 'obstacles' | 'doubts') => {
    const findings = findingsPerNode.flatMap(result => result[findingKind].map(text => ({ text, node: result.node })))
    return [...Map.groupBy(findings, ({ text }) => text)].map(
      ([findingText, findingsOfText]) => `${formatShortList(findingsOfText.map(({ node }) => node))}: ${findingText}.`,
    )
  }
  const blockers = describeFindings('obstacles')
  const message = [`Not all nodes are ready for DC/OS ${to}.`, ...blockers].join(' ')
  return {
    risks:
      blockers.length > 0
        ? [
            {
              name: 'unfit-hosts',
              extent: blockers,
              description: message,
              ways: [suggest`see what to do:  dcosctl check --all`],
            },
          ]
        : [],
    doubts: [...describeFindings('doubts'), ...(sampleNote ? [`Hosts: ${sampleNote}.`] : [])],
  }
}
