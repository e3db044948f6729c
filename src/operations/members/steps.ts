// The steps that restart a member, install another version on it, and change its settings.

import { Readable } from 'node:stream'
import { DcosctlError, errorMessage, ignoreMissing, OperationError } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { pollUntil } from '../../base/poll.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { shellQuote } from '../../base/text/shell-quote.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { PortClosedError } from '../../clients/ssh/errors.ts'
import { type EndedStep, removeNodeStep } from '../../clients/ssh/node-step.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import type { ZookeeperServerState } from '../../clients/zookeeper/session/four-letter.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { getZookeeperServerSettings } from '../../cluster/context/kind.ts'
import {
  describeScriptFailure,
  formatLastScriptOutput,
  getNodeStepName,
  hasScriptStarted,
  probeNodeScript,
  runNodeScriptOrThrow,
  runOrReattachNodeScript,
} from '../../cluster/context/node-script.ts'
import { suggestForFailedCommand } from '../../cluster/context/step-advice.ts'
import { uploadInChunks } from '../../cluster/context/upload-chunks.ts'
import { markSetupOutdated, rereadMemberSetup } from '../../cluster/discovery/zookeeper/ensemble.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { StepInDoubtError, StepStillRunningError } from '../../engine/errors.ts'
import type { StepContext } from '../../engine/ports.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { isDataFolderKey } from '../../plan/actions/member.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import { loadArchive } from './archive.ts'
import { readSettingsFile } from './configure/settings-on-disk.ts'
import { listKeptPaths } from './gates.ts'
import { buildSwitchAndRestartScript, buildUnpackScript } from './program-scripts.ts'
import { noteServerTraits } from './same-server-gate.ts'
import {
  buildChangeSettingsScript,
  buildConfigureScript,
  buildEditSettingsScript,
  buildInstallCommandScript,
  buildMoveDataScript,
  buildRestartScript,
  getServerVariables,
  installSecretsFile,
  type ServerToRestart,
} from './server-scripts.ts'
import { findLogbackOptions } from './server-traits.ts'
import { readInstallSecrets } from './upgrade-request.ts'

const makeOwnFolderScript = readScript(import.meta, 'scripts/make-own-folder.sh')
const stopScript = readScript(import.meta, 'scripts/stop.sh')

export function getServer(ctx: ClusterContext, node: NodeName): ServerToRestart {
  const { unit, serviceFunctions, port } = getZookeeperServerSettings(ctx, node)
  const { config, runAs: runAsUser } = getEnsembleMember(ctx, node)
  return {
    unit,
    serviceFunctions,
    clientPort: port,
    user: runAsUser,
    config: ctx.setupAtLogin?.get(node)?.config ?? config,
  }
}

/** Runs a script that stops the server, and notes first how it ran. */
const runRestartScript: typeof runMaskedScript = async (ctx, job, stepContext, maskSecrets) => {
  if (!(await hasScriptStarted(ctx, job.node, stepContext))) await noteServerTraits(ctx, job.node, stepContext)
  await runMaskedScript(ctx, job, stepContext, maskSecrets)
  markSetupOutdated(ctx, job.node)
}

/** `mask` is given for a script with the operator's command, and hides the secrets in its output. */
export async function runMaskedScript(
  ctx: ClusterContext,
  job: { readonly node: NodeName; readonly script: string; readonly label: string },
  stepContext: StepContext,
  mask?: (line: string) => string,
): Promise<void> {
  const ended = await runOrReattachNodeScript(ctx, job, {
    ...stepContext,
    log: line => stepContext.log(mask?.(String(line)) ?? String(line)),
  })
  if (ended.state === 'ended' && ended.exit === 0) return
  if (ended.state === 'lost')
    throw new OperationError(`${ended.reason}, so ZooKeeper may be down on ${job.node}. A resume repeats the step`)
  if (mask) throw createCommandError(ctx, job, ended, stepContext, mask)
  throw new OperationError(`${describeScriptFailure(job.label, ended)}.${formatLastScriptOutput(ended)}`)
}

/** Returns the error for a script with the operator's command that has failed. */
export function createCommandError(
  ctx: ClusterContext,
  { node, label }: { readonly node: NodeName; readonly label: string },
  ended: EndedStep,
  stepContext: StepContext,
  mask: (line: string) => string,
): DcosctlError {
  // The script's own last line only repeats the exit code.
  const tail = ended.tail.filter(line => !/^the command has ended with exit \d+$/.test(line)).map(mask)
  return new DcosctlError('FAILED', {
    what: `${describeScriptFailure(label, ended)}.${formatLastScriptOutput({ ...ended, tail })}`,
    next: [suggestForFailedCommand({ ...getNodeStepName(ctx, node, stepContext), node })],
  })
}

export const restartMemberHandler: ActionHandler<'restart-member'> = {
  probe: probeNodeScript,
  async perform({ node }, ctx, stepContext) {
    const serverToRestart = getServer(ctx, node)
    await runRestartScript(ctx, { node, script: buildRestartScript(serverToRestart), label: 'restart' }, stepContext)
    return `${getEnsembleMember(ctx, node).container?.name ?? serverToRestart.unit} was restarted`
  },
}

export const configureMemberHandler: ActionHandler<'configure-member'> = {
  probe: probeNodeScript,
  async perform({ node, changes, move }, ctx, stepContext) {
    const { config: zooCfgPath } = getEnsembleMember(ctx, node)
    const [serverToRestart, editSettingsScript] = [getServer(ctx, node), buildChangeSettingsScript(zooCfgPath, changes)]
    const oldZooCfg = move && (await readSettingsFile(ctx, node, zooCfgPath))
    const isCfgSwitched = changes.every(({ key, to }) => !isDataFolderKey(key) || (oldZooCfg?.get(key) ?? null) === to)
    const changeScript = move
      ? buildMoveDataScript(serverToRestart, editSettingsScript, move, isCfgSwitched)
      : buildConfigureScript(serverToRestart, editSettingsScript)
    await runRestartScript(ctx, { node, script: changeScript, label: 'change' }, stepContext)
    // The gates go by some settings, such as leaderServes.
    await rereadMemberSetup(ctx, node)
    return `${zooCfgPath} was edited, and the server restarted`
  },
}

export const switchProgramsHandler: ActionHandler<'switch-programs'> = {
  probe: probeNodeScript,
  async perform({ node, programs }, ctx, stepContext) {
    const switchScript = buildSwitchAndRestartScript(programs, getServer(ctx, node))
    await runRestartScript(ctx, { node, script: switchScript, label: `switch to ${programs.to.version}` }, stepContext)
    return `${programs.home} holds ${programs.to.version}`
  },
}

/** Gives the node the secrets for the operator's command. Returns a function that hides them in its output. */
export async function sendCommandSecrets(
  ctx: ClusterContext,
  node: NodeName,
  stepContext: StepContext,
): Promise<(outputLine: string) => string> {
  const installSecrets = await readInstallSecrets(ctx.file)
  if (!(await hasScriptStarted(ctx, node, stepContext))) {
    const exportLines = installSecrets.map(({ name, value }) => `export ${name}=${shellQuote(value)}\n`).join('')
    await (await ctx.hosts.host(node)).put(installSecretsFile, Buffer.from(exportLines), { runAs: 'root', mode: 0o600 })
  }
  const linesToMask = installSecrets.flatMap(({ value }) => value.split(/\r?\n/)).filter(line => line.trim() !== '')
  return outputLine => linesToMask.reduce((maskedLine, secret) => maskedLine.replaceAll(secret, '***'), outputLine)
}

/** A server that takes longer is left to the gate. */
const startSeconds = 60

export const runInstallCommandHandler: ActionHandler<'run-install-command'> = {
  /** A command that has ended while dcosctl was away is followed once more, which checks the version. */
  async probe(action, ctx, stepContext) {
    const probeResult = await probeNodeScript(action, ctx, stepContext)
    if (probeResult !== 'in-place') return probeResult
    const serverState = await fetchZookeeperState(ctx, action.node).catch(() => undefined)
    return !action.to || (serverState && (serverState.version ?? action.to) === action.to) ? probeResult : 'under-way'
  },
  async perform(action, ctx, stepContext) {
    const { node, keptZxid } = action
    try {
      return await runInstallCommand(ctx, action, stepContext)
    } catch (error) {
      const mayStillRun = error instanceof StepInDoubtError || error instanceof StepStillRunningError
      if (keptZxid === undefined || mayStillRun || stepContext.signal.aborted) throw error
      // The server is started whatever the result, and the run pauses before the step that would look at its data.
      const state = await waitForState(ctx, node, stepContext)
      if (!state || state.zxid >= BigInt(keptZxid)) throw error
      await stopIfEmpty(ctx, { node, zxid: keptZxid }, stepContext)
      throw new DcosctlError('FAILED', {
        what: `${node} has started without its data, and is stopped. Before that, ${errorMessage(error)}`,
        state: '',
        next: [
          suggest`put its data back, and resume; or abandon this run, and then:  dcosctl restore latest --only zookeeper`,
        ],
        cause: error,
      })
    }
  },
}

const waitForState = (
  ctx: ClusterContext,
  node: NodeName,
  { signal }: StepContext,
): Promise<ZookeeperServerState | undefined> =>
  pollUntil(
    startSeconds,
    () => fetchZookeeperState(ctx, node).catch(() => undefined),
    state => state !== undefined || signal.aborted,
  )

async function runInstallCommand(
  ctx: ClusterContext,
  action: ActionOf<'run-install-command'>,
  stepContext: StepContext,
): Promise<string> {
  const { node, to } = action
  const maskSecrets = await sendCommandSecrets(ctx, node, stepContext)
  const installScript = buildInstallCommandScript(getServer(ctx, node), action)
  await runRestartScript(ctx, { node, script: installScript, label: 'installation' }, stepContext, maskSecrets)
  // As a failed step, and not at the gate, it is tried again by a resume.
  const serverState = to === undefined ? undefined : await waitForState(ctx, node, stepContext)
  if (serverState?.version === undefined || serverState.version === to) return 'the command has ended with exit 0'
  throw new DcosctlError('FAILED', {
    what: `the command has ended with exit 0, but ${node} runs ${serverState.version}, not ${to}`,
    state: '',
    next: ['make the command work there, and a resume runs it again; for another command, abandon this run'],
  })
}

/** Stops the only server if it has come back with an older zxid. Returns what it has found. */
async function stopIfEmpty(
  ctx: ClusterContext,
  { node, zxid }: Omit<ActionOf<'stop-empty-server'>, 'type'>,
  { log }: StepContext,
): Promise<string> {
  const state = await ignoreMissing(fetchZookeeperState(ctx, node), error => error instanceof PortClosedError)
  if (!state) return 'it does not run'
  if (state.zxid >= BigInt(zxid)) return 'it has its data, and keeps running'
  log(`it has started without its data, at zxid ${formatHex(state.zxid)}, so dcosctl stops it`, 'warning')
  const script = withVariables(stopScript, getServerVariables(getServer(ctx, node)))
  const options = { runAs: 'root', timeoutMs: 300_000 } as const
  await runScriptOrThrow(await ctx.hosts.host(node), 'stopping the empty server', script, options)
  return 'it was empty, and is stopped'
}

export async function uploadToOwnFolder(
  ctx: ClusterContext,
  node: NodeName,
  remotePath: string,
  contentStream: Readable,
  { signal }: StepContext,
): Promise<void> {
  const getHost = () => ctx.hosts.host(node)
  const runOptions = { runAs: 'root', variables: { base: dcosctlDataDirOnNode }, timeoutMs: 30_000 } as const
  await runScriptOrThrow(await getHost(), 'making its folder', makeOwnFolderScript, runOptions)
  await uploadInChunks([{ host: getHost, runAs: 'root', path: remotePath }], contentStream, signal)
}

/** Brings the archive to root's own folder, and unpacks it from there. */
async function unpackArchive(
  { node, archive, programs: programSwitch }: Omit<ActionOf<'stage-archive'>, 'type'>,
  { isRehearsal }: { readonly isRehearsal: boolean },
  ctx: ClusterContext,
  stepContext: StepContext,
): Promise<string> {
  const remoteArchivePath = `${dcosctlDataDirOnNode}/zookeeper-${getEnsembleMember(ctx, node).clientPort}.tar.gz`
  if (!(await hasScriptStarted(ctx, node, stepContext))) {
    const archiveBuffer = await loadArchive(ctx, archive, programSwitch.to.version)
    await uploadToOwnFolder(ctx, node, remoteArchivePath, Readable.from([archiveBuffer]), stepContext)
  }
  const unpackOptions = { archivePath: remoteArchivePath, sha512: archive.sha512, isRehearsal, removesArchive: true }
  const unpackScript = buildUnpackScript(programSwitch, listKeptPaths(ctx, node), unpackOptions)
  return (await runNodeScriptOrThrow(ctx, { node, script: unpackScript, label: 'unpacking' }, stepContext)).at(-1) ?? ''
}

export const stageArchiveHandler: ActionHandler<'stage-archive'> = {
  probe: probeNodeScript,
  perform: (action, ctx, stepContext) => unpackArchive(action, { isRehearsal: false }, ctx, stepContext),
}

export const rehearseMemberHandler: ActionHandler<'rehearse-member'> = {
  /** A rehearsal leaves no trace on the member, so it can never be found already done. */
  probe: async () => 'absent',
  async perform({ node, staging: stagingAction }, ctx, stepContext) {
    try {
      if (stagingAction) return await unpackArchive({ node, ...stagingAction }, { isRehearsal: true }, ctx, stepContext)
      await runNodeScriptOrThrow(ctx, { node, script: 'command -v bash', label: 'rehearsal' }, stepContext)
      return 'a step can run; the command was not tried'
    } finally {
      await removeNodeStep(await ctx.hosts.host(node), getNodeStepName(ctx, node, stepContext))
    }
  },
}

async function editSettings(
  ctx: ClusterContext,
  node: NodeName,
  editMode: 'add' | 'remove',
  cfgLines: readonly string[],
  logback = false,
): Promise<string> {
  const { config } = getEnsembleMember(ctx, node)
  const script = buildEditSettingsScript(config, editMode, cfgLines, logback && (await findLogbackOptions(ctx, node)))
  await runScriptOrThrow(await ctx.hosts.host(node), `editing ${config}`, script, { runAs: 'root', timeoutMs: 120_000 })
  return cfgLines.length === 0
    ? 'there is a logback.xml'
    : `${config} ${editMode === 'add' ? 'has' : 'no longer has'} ${cfgLines.map(settingLine => settingLine.split('=')[0]).join(', ')}`
}

/** Both edits replace the file at once, and change nothing if they are repeated. */
export const addSettingsHandler: ActionHandler<'add-settings'> = {
  probe: async () => 'absent',
  perform: ({ node, lines, logback }, ctx) => editSettings(ctx, node, 'add', lines, logback),
}

export const removeSettingsHandler: ActionHandler<'remove-settings'> = {
  probe: async () => 'absent',
  perform: ({ node, lines }, ctx) => editSettings(ctx, node, 'remove', lines),
}

/** The gate after it pauses the run. */
export const stopEmptyServerHandler: ActionHandler<'stop-empty-server'> = {
  probe: async () => 'absent',
  perform: (action, ctx, stepContext) => stopIfEmpty(ctx, action, stepContext),
}
