// Finds out which components this cluster has to back up, and why the others are absent.

import { errorMessage, refusedError } from '../../../base/errors.ts'
import type { ScriptVariables } from '../../../base/shell/script.ts'
import { formatBytes } from '../../../base/text/format.ts'
import { formatScriptFailureReason } from '../../../clients/ssh/errors.ts'
import type { OmissionKind } from '../../../plan/backup-objects.ts'
import type {
  ComponentAbsentFromBackup,
  OptionalComponent,
  OptionalComponentSources,
  ServiceWithLeader,
} from '../../../plan/facts/facts.ts'
import { sortLeadersLast } from '../../../plan/facts/ranks.ts'
import type { NodeName } from '../../../plan/types.ts'
import { bootstrapHostName, type ClusterContext, createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import {
  detectOptionalMasterComponentsScript,
  inspectGenconfScript,
  parseGenconfInfo,
  parseMasterComponents,
} from '../../dcos/components.ts'
import { dcosUnits } from '../../dcos/units.ts'
import { findMetronomeLeader } from '../marathon/metronome.ts'

const scriptTimeoutMs = 60_000

/**
 * Finds the optional components to back up, and the node to take each from. One that can't be queried now is assumed to
 * exist: its backup fails later and says why.
 * @param mayLack if set, a script that fails and a genconf that is missing are no refusal
 */
export async function discoverComponentsToBackUp(
  ctx: ClusterContext,
  leadsByNode: ReadonlyMap<NodeName, readonly ServiceWithLeader[]>,
  mayLack = false,
): Promise<OptionalComponentSources> {
  const rankedMasters = sortLeadersLast([...leadsByNode].map(([name, ledServices]) => ({ name, leads: ledServices })))
  const leastLeadingMaster = rankedMasters[0]?.name ?? ''
  const mesosLeader = rankedMasters.find(master => master.leads.includes('mesos'))?.name ?? leastLeadingMaster
  const sourceNodeByComponent: { [W in OptionalComponent]?: NodeName } = {}
  const omissions: ComponentAbsentFromBackup[] = []
  const markAbsent = (what: string, why: string, kind?: OmissionKind) =>
    omissions.push({ what, why, ...(kind && { kind }) })

  // Each of `iam` and `etcd` is true, or the reason why the cluster lacks it.
  const { metronome, iam, etcd } = await runScriptAsRoot(ctx, mesosLeader, detectOptionalMasterComponentsScript).then(
    parseMasterComponents,
    error => (mayLack ? ({ metronome: true, iam: true, etcd: true } as const) : Promise.reject(error)),
  )
  if (metronome) sourceNodeByComponent.metronome = await findMetronomeNode(ctx, leastLeadingMaster)
  else markAbsent('Metronome jobs', `this cluster has none (there is no ${dcosUnits.metronome}.service)`, 'not-needed')
  if (iam === true) sourceNodeByComponent.iam = leastLeadingMaster
  else markAbsent('IAM database', iam.why, iam.kind)
  // The documentation says to back up etcd on the leading Mesos master.
  if (etcd === true) sourceNodeByComponent.etcd = mesosLeader
  else markAbsent('etcd', etcd.why, etcd.kind)
  if (await hasOverlay(ctx, mesosLeader)) sourceNodeByComponent.overlay = mesosLeader
  else
    markAbsent(
      'overlay state',
      'this cluster has none (the Mesos master answers 404 to /overlay-master/state)',
      'not-needed',
    )

  const { bootstrap } = ctx.file
  if (!bootstrap) markAbsent('bootstrap genconf', 'the cluster file names no bootstrap host', 'not-asked-for')
  else
    try {
      const genconfInfo = parseGenconfInfo(
        await runScriptAsRoot(ctx, bootstrapHostName, inspectGenconfScript, { folder: bootstrap.genconf }),
      )
      if (!genconfInfo.isGenconfFolder) throw missingGenconfError(bootstrap.genconf)
      sourceNodeByComponent.genconf = bootstrapHostName
      if (!bootstrap.serve && genconfInfo.serveFolderBytes > 0) {
        const serveAbsentReason = `${formatBytes(genconfInfo.serveFolderBytes)} that can be generated again; \`serve: true\` in the cluster file includes it`
        markAbsent('bootstrap genconf/serve', serveAbsentReason, 'not-needed')
      }
    } catch (error) {
      if (!mayLack) throw error
      markAbsent('bootstrap genconf', errorMessage(error))
    }
  return { from: sourceNodeByComponent, absent: omissions }
}

async function runScriptAsRoot(
  ctx: ClusterContext,
  nodeName: NodeName,
  script: string,
  variables: ScriptVariables = {},
): Promise<string> {
  const host = await ctx.hosts.host(nodeName)
  const scriptResult = await host.run(script, {
    purpose: 'listing what it holds',
    runAs: 'root',
    variables,
    timeoutMs: scriptTimeoutMs,
  })
  if (scriptResult.exit === 0) return scriptResult.stdout
  throw refusedError(`Can't find out what ${nodeName} has: ${formatScriptFailureReason(scriptResult)}.`)
}

/**
 * Returns the node of Metronome's leader, or `fallbackNode` if there is none now: every instance forwards requests, and
 * there may be a leader by the time of the backup.
 */
async function findMetronomeNode(ctx: ClusterContext, fallbackNode: NodeName): Promise<NodeName> {
  const metronomeLeader = await findMetronomeLeader(ctx).catch(() => undefined)
  return metronomeLeader?.node ?? fallbackNode
}

async function hasOverlay(ctx: ClusterContext, mesosLeader: NodeName): Promise<boolean> {
  try {
    const { status } = await createNodeServiceHttpClient(ctx, mesosLeader, 'mesos').request({
      path: '/overlay-master/state',
      isLarge: true,
    })
    return status !== 404
  } catch {
    return true
  }
}

const missingGenconfError = (genconfPath: string) =>
  refusedError(
    `The cluster file says that genconf is at ${genconfPath} of the bootstrap host, and there is no config.yaml in it.`,
    'correct bootstrap.genconf in the cluster file, or remove bootstrap from it',
  )
