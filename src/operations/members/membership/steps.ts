// The steps that give a server another list, and that retire it.

import { DcosctlError, errorMessage, OperationError } from '../../../base/errors.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { hasScriptStarted, probeNodeScript, runNodeScriptOrThrow } from '../../../cluster/context/node-script.ts'
import { inspectMemberHost, rereadMemberSetup } from '../../../cluster/discovery/zookeeper/ensemble.ts'
import { inspectMember } from '../../../cluster/ensemble/server.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { describeServerRoles, formatServerList } from '../../../plan/server-lines.ts'
import { readSettingsFile } from '../configure/settings-on-disk.ts'
import { sortMembersByRole } from '../order.ts'
import { buildEditSettingsScript, getServerVariables } from '../server-scripts.ts'
import { getServer } from '../steps.ts'
import { findIdAfterStart } from '../trial/try-start.ts'
import { getNewDynamicFile, listFirstStartEdits, listMissingQuorumSettings, listServerListEdits } from './list-edits.ts'

const setListScript = readScript(import.meta, 'scripts/set-list.sh')
const retireScript = readScript(import.meta, 'scripts/retire.sh')

/** The edits are found now, since a server moves its list to a new file with each version. */
async function buildSetListScript(
  ctx: ClusterContext,
  { node, list, donor }: ActionOf<'set-server-list'>,
  onlyWrites = false,
): Promise<string> {
  const member = getEnsembleMember(ctx, node)
  const { config: cfgPath, dataDir, runAs: runAsUser, unit } = member
  const myid = list.find(({ name }) => name === node)?.id
  if (myid === undefined) throw new OperationError(`the list of the plan lacks ${node}`)
  const [zooCfgSettings, donorOrOwnSetup] = await Promise.all([
    readSettingsFile(ctx, node, cfgPath),
    inspectMemberHost(ctx, donor ?? node),
  ])
  const dynamicCfgPath = donor ? getNewDynamicFile(cfgPath, donorOrOwnSetup) : donorOrOwnSetup.dynamicConfig
  const staticEdits = dynamicCfgPath || donor ? [] : listServerListEdits(zooCfgSettings, list)
  const zooCfgEdits = donor
    ? listFirstStartEdits(zooCfgSettings, list, member, getEnsembleMember(ctx, donor).clientPort, dynamicCfgPath)
    : staticEdits
  const dynamicEdits =
    dynamicCfgPath && !donor ? listServerListEdits(await readSettingsFile(ctx, node, dynamicCfgPath), list) : []
  return withVariables(setListScript, {
    ...getServerVariables(getServer(ctx, node)),
    ...{ user: runAsUser, dataDir, myid, enablesUnit: String(donor !== undefined && unit !== undefined) },
    onlyWrites: String(onlyWrites),
    isNew: String(donor !== undefined),
    newFile: (donor && dynamicCfgPath) ?? '',
    newText: formatServerList(list).join('\n'),
    editScript: buildEditSettingsScript(cfgPath, 'set', [...listMissingQuorumSettings(zooCfgSettings), ...zooCfgEdits]),
    editDynamicScript:
      dynamicCfgPath && dynamicEdits.length > 0 ? buildEditSettingsScript(dynamicCfgPath, 'set', dynamicEdits) : '',
  })
}

/** A copied start script may write its model's id. Two servers with one id push each other out of the quorum. */
async function assertKeepsItsId(
  ctx: ClusterContext,
  action: ActionOf<'set-server-list'>,
  { signal, log }: StepContext,
): Promise<void> {
  const { node, list } = action
  const script = await buildSetListScript(ctx, action, true)
  await runScriptOrThrow(await ctx.hosts.host(node), 'writing its list and id', script, {
    runAs: 'root',
    timeoutMs: 120_000,
  })
  const [id, idAfterStart] = [list.find(({ name }) => name === node)?.id, await findIdAfterStart(ctx, node, signal)]
  if (idAfterStart === undefined)
    log(`without a trial, only its real start shows whether ${node} keeps its id`, 'warning')
  if (idAfterStart === undefined || Number(idAfterStart) === id) return
  throw new DcosctlError('FAILED', {
    what: `In a trial, its start changed the myid of ${node} from ${id} to ${idAfterStart}. So it was not started.`,
    next: [`on ${node}, correct the script or the variable that writes myid: it must leave that file alone`],
  })
}

export const setServerListHandler: ActionHandler<'set-server-list'> = {
  probe: probeNodeScript,
  async perform(action, ctx, stepContext) {
    const { node, list, onlyIfLeading } = action
    const isScriptStarted = await hasScriptStarted(ctx, node, stepContext)
    if (onlyIfLeading && !isScriptStarted && (await sortMembersByRole(ctx, [node]))[0]?.role === 'follower')
      return 'it follows'
    if (action.donor && !isScriptStarted) await assertKeepsItsId(ctx, action, stepContext)
    const setListScriptText = isScriptStarted ? '' : await buildSetListScript(ctx, action)
    await runNodeScriptOrThrow(ctx, { node, script: setListScriptText, label: 'restart' }, stepContext)
    await rereadMemberSetup(ctx, node)
    if (action.donor && ctx.file.ssh.sudoPassword)
      await inspectMember(await ctx.hosts.host(node), getEnsembleMember(ctx, node), 'login').catch(error =>
        stepContext.log(
          `let the login user read zoo.cfg and myid, or later logins fail: ${errorMessage(error)}`,
          'warning',
        ),
      )
    return `it runs with ${describeServerRoles(list)}`
  },
}

export const retireServerHandler: ActionHandler<'retire-server'> = {
  probe: probeNodeScript,
  async perform({ node }, ctx, stepContext) {
    const { dataDir, runAs: user } = getEnsembleMember(ctx, node)
    const retireScriptText = withVariables(retireScript, { ...getServerVariables(getServer(ctx, node)), dataDir, user })
    await runNodeScriptOrThrow(ctx, { node, script: retireScriptText, label: 'stop' }, stepContext)
    return `it is stopped and disabled; its data stays in ${dataDir}`
  },
}
