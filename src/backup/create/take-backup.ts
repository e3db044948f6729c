// Takes a backup: copies all its objects, then writes the manifest.
// Without a manifest nothing counts as a backup. A retry first removes what a killed attempt left.

import { hostname } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { planZookeeperBackupObject } from '../../../runbooks/backup.ts'
import { errorMessage, OperationError } from '../../base/errors.ts'
import { formatBytes } from '../../base/text/format.ts'
import { dcosctlVersion } from '../../base/version.ts'
import { ScriptFailedError } from '../../clients/ssh/errors.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import { timeoutExitCode } from '../../cluster/dcos/programs.ts'
import { getSkewCorrectedBackupTime } from '../../cluster/discovery/backup-time.ts'
import { rememberIncomplete } from '../../cluster/discovery/incomplete-members.ts'
import { isTransientOutage } from '../../cluster/discovery/outage.ts'
import { StepInDoubtError } from '../../engine/errors.ts'
import type { StepContext } from '../../engine/ports.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import type { LastingZnodeTracker } from '../../formats/zookeeper/lasting-znodes.ts'
import type { PlannedBackupObject } from '../../plan/actions/backup.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { backupObjectKinds } from '../../plan/backup-objects.ts'
import type { ComponentAbsentFromBackup } from '../../plan/facts/facts.ts'
import { formatIncompleteFiles } from '../../plan/facts/member-comparison.ts'
import { deleteIncompleteBackup, getBackupFolder } from '../../store/backup-folder.ts'
import { type BackupWriter, createBackupWriter } from '../../store/backup-writer.ts'
import { describeDoubts, listNewDoubts } from '../../store/doubts.ts'
import { apiBackupLacksContainerAndTtlNote } from '../../store/gaps.ts'
import { describeLosses } from '../../store/loss.ts'
import { type BackupObject, hasObjectKind, type Manifest } from '../../store/manifest.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { checkBackupSignature, formatSignatureStatus } from '../../store/signed.ts'
import { StoreError } from '../../store/store.ts'
import { listIncompleteSources, NoCompleteFilesError } from '../objects/choose-zookeeper-member.ts'
import type { ObjectSource } from '../objects/object-source.ts'
import { openObjectSource } from '../objects/open-and-decode.ts'
import { describeReplicatedLogProblems, listObjectWarnings } from '../read/restorable-text.ts'
import { beginComparison } from './compare-sizes.ts'

export const takeBackupHandler: ActionHandler<'take-backup'> = {
  async probe(_action, ctx, { run }) {
    const store = await ctx.store()
    const { name } = ctx.file.cluster
    const readOutcome = await readManifest(store, name, run)
    if (!('manifest' in readOutcome))
      return readOutcome.missing ? 'absent' : { unclear: `there is a manifest for ${run}, but ${readOutcome.problem}` }
    // Check the signature, so that write access to the store is not enough to fake a backup. Without a usable key, our
    // own backup is unsigned too.
    const signedStatus = await checkBackupSignature(store, name, readOutcome.manifest, await ctx.signing.trusted())
    if (signedStatus.by === 'trusted' || (await ctx.signing.ownKey()).kind === 'unusable') return 'in-place'
    return { unclear: `there is a backup ${run} in ${store.where}, but it is ${formatSignatureStatus(signedStatus)}` }
  },

  perform: (action, ctx, stepContext) => takeBackup(action, ctx, stepContext),
}

/** Takes the backup `run`. One from before a restore is not compared with others: the data may be lost just then. */
export async function takeBackup(
  action: ActionOf<'take-backup'>,
  ctx: ClusterContext,
  { run, signal, log }: StepContext,
  beforeRestore?: Manifest['beforeRestore'],
): Promise<string> {
  const { method, objects, absent, encryption, mayLack = false, store: storeAddress, lossAccepted } = action
  // Look for gzip while the members are compared. The copy reports a failed login itself.
  for (const { from } of objects.filter(({ what }) => what === 'zookeeper-files'))
    ctx.hosts
      .host(from)
      .then(host => host.shouldCompress?.('root'))
      .catch(() => {})
  const store = await openStoreNamedInPlan(ctx, storeAddress)
  const { cluster } = ctx.file
  await deleteIncompleteBackup(store, getBackupFolder(cluster, run))
  const startedAt = await getSkewCorrectedBackupTime(ctx)
  const signingKeyStatus = await ctx.signing.ownOrNewKey()
  const compare = beforeRestore ? undefined : beginComparison(ctx, store, startedAt)
  const backupWriter = createBackupWriter({
    store,
    cluster,
    backup: run,
    encryption: encryption === 'none' ? 'none' : (await import('../../store/age.ts')).createAgeEncrypter(encryption),
    readBack: true,
    signedBy: signingKeyStatus.kind === 'usable' ? signingKeyStatus.key : 'nobody',
  })
  try {
    let totalBytes = 0
    const copiedObjects: BackupObject[] = []
    const omittedComponents = [...absent]
    let tree: LastingZnodeTracker | undefined
    const onCopied = (source: ObjectSource) => {
      tree = source.lastingZnodes?.() ?? tree
    }
    const copy = (object: PlannedBackupObject) =>
      copyBackupObject(ctx, backupWriter, object, { run, signal, log, mayLack, onCopied })
    const copyOrReadThroughApi = (object: PlannedBackupObject) =>
      copy(object).catch((error: unknown) => {
        const incomplete = object.what === 'zookeeper-files' ? listIncompleteSources(ctx) : []
        if (incomplete.length === 0 || signal.aborted || error instanceof StoreError) throw error
        const gap = { what: "ZooKeeper's files", why: formatIncompleteFiles(incomplete) }
        omittedComponents.push(gap, apiBackupLacksContainerAndTtlNote)
        log(`not included: ${gap.what}: ${gap.why}`, 'gap')
        return copy(planZookeeperBackupObject('api', { from: object.from, orElse: object.orElse ?? [] })).catch(
          (cause: unknown) => {
            if (signal.aborted || cause instanceof StoreError) throw cause
            throw new OperationError(
              `${gap.why}, and its znodes can't be read: ${errorMessage(cause).replace(/\.$/, '')}. Restart no member before \`dcosctl check\` is healthy`,
              { cause },
            )
          },
        )
      })
    for await (const copiedOrAbsent of copyInOrder(objects, copyOrReadThroughApi)) {
      if ('why' in copiedOrAbsent) {
        omittedComponents.push(copiedOrAbsent)
        log(`not included: ${copiedOrAbsent.what}: ${copiedOrAbsent.why}`, 'gap')
        continue
      }
      copiedObjects.push(copiedOrAbsent)
      totalBytes += copiedOrAbsent.bytes
      log(`${copiedOrAbsent.name}: ${formatBytes(copiedOrAbsent.bytes)}`)
      const copied = { objects: [copiedOrAbsent] }
      const logProblems = hasObjectKind(copiedOrAbsent, 'replicated-logs') ? describeReplicatedLogProblems(copied) : []
      for (const warning of [...listObjectWarnings(copied), ...logProblems]) log(warning, 'warning')
    }
    const verdict = (await compare?.(copiedObjects, tree, lossAccepted)) ?? {}
    // `dcosctl backup` fails for it afterwards. Another run goes on.
    if (verdict.losses && !mayLack) log(`Backup ${run} is suspect: it ${describeLosses(verdict.losses)}.`, 'warning')
    const doubts = mayLack ? [] : listNewDoubts(verdict)
    if (doubts.length > 0) log(`Backup ${run} is doubtful: it ${describeDoubts(doubts)}.`, 'warning')
    signal.throwIfAborted()
    const finishedAt = (await getSkewCorrectedBackupTime(ctx)).toISOString()
    await backupWriter.commit({
      dcosctl: dcosctlVersion,
      started: startedAt.toISOString(),
      finished: finishedAt,
      host: hostname(),
      ...verdict,
      ...(beforeRestore && { beforeRestore }),
      way: method,
      absent: method === 'api' ? [...omittedComponents, apiBackupLacksContainerAndTtlNote] : omittedComponents,
    })
    const signatureStatusText =
      signingKeyStatus.kind === 'usable'
        ? `signed by ${sshKeyFingerprint(signingKeyStatus.key.publicKey)}`
        : `NOT SIGNED: ${signingKeyStatus.path}: ${signingKeyStatus.reason}`
    return `backup ${run}: ${copiedObjects.length} objects, ${formatBytes(totalBytes)}, ${signatureStatusText}`
  } catch (error) {
    throw await discardAfterError(backupWriter, error)
  } finally {
    if (!signal.aborted) await rememberIncomplete(ctx, listIncompleteSources(ctx)).catch(() => {})
  }
}

/** These are small, and their time is spent waiting for a node. */
const smallKinds: readonly PlannedBackupObject['what'][] = [
  ...(['node-files', 'node-facts', 'marathon-info', 'mesos-flags', 'mesos-roles', 'mesos-quota'] as const),
  ...(['mesos-weights', 'mesos-maintenance-schedule', 'mesos-maintenance-status'] as const),
]

/** Copies the small objects beside all others. After an error, no copy is still writing. */
async function* copyInOrder<T>(
  objects: readonly PlannedBackupObject[],
  copy: (object: PlannedBackupObject) => Promise<T>,
): AsyncGenerator<T> {
  const smallCopies = new Map(
    objects.filter(({ what }) => smallKinds.includes(what)).map(object => [object, copy(object)]),
  )
  const smallCopiesEnded = Promise.allSettled(smallCopies.values())
  try {
    for (const object of objects) yield await (smallCopies.get(object) ?? copy(object))
  } finally {
    await smallCopiesEnded
  }
}

/** Removes the incomplete backup, and reports if that fails too. */
async function discardAfterError(backupWriter: BackupWriter, error: unknown): Promise<unknown> {
  try {
    await backupWriter.discard()
    return error
  } catch (discardError) {
    if (error instanceof StepInDoubtError) return error
    const combinedMessage = `${errorMessage(error)} (and what was written could not be removed: ${errorMessage(discardError)})`
    return new OperationError(combinedMessage, { cause: error })
  }
}

/**
 * The number of attempts to copy an object from one source; each extra source adds one. Files in use can be moved or
 * deleted during the copy.
 */
const maxAttempts = 3

/** If a program hangs on one node, the next node is tried only within this time after the copy started. */
const retryHungWithinMs = 100_000

interface CopyOptions extends Pick<StepContext, 'run' | 'signal' | 'log'> {
  readonly mayLack: boolean
  onCopied?(source: ObjectSource): void
}

/**
 * Copies one object into the backup. Retries rotate through the sources, so a source that restarts gets another chance.
 * If a master stays unreachable, its files are left out, because the rest is still useful. With `mayLack`, any other
 * object that fails is left out too, except ZooKeeper and the replicated logs.
 * @throws the error of the last attempt
 */
export async function copyBackupObject(
  ctx: ClusterContext,
  writer: BackupWriter,
  object: PlannedBackupObject,
  { run, signal, log, mayLack, onCopied }: CopyOptions,
): Promise<BackupObject | ComponentAbsentFromBackup> {
  const { cluster: retryTiming } = getGateTimeouts(ctx.file)
  const sources = [object.from, ...(object.orElse ?? [])]
  let at = 0
  let failureCount = 0
  let sourcesDownAtMs: number | undefined
  const hungNodes = new Set<string>()
  const copyStartMs = performance.now()
  for (;;) {
    signal.throwIfAborted()
    const sourceToTry = sources[at] ?? object.from
    let isSourceOpen = false
    try {
      const fallbackNodes = sources.filter(candidateNode => candidateNode !== sourceToTry)
      const source = await openObjectSource(ctx, { ...object, from: sourceToTry, orElse: fallbackNodes }, signal, run)
      isSourceOpen = true
      sourcesDownAtMs = undefined
      const name = getObjectName(object, source.sourceNode ?? sourceToTry)
      const copied = await writer.object(name, source.plain, source.content)
      onCopied?.(source)
      return copied
    } catch (error) {
      if (signal.aborted || error instanceof StoreError || error instanceof NoCompleteFilesError) throw error
      if (error instanceof ScriptFailedError && error.exit === timeoutExitCode) {
        hungNodes.add(sourceToTry)
        if (hungNodes.size === sources.length || performance.now() - copyStartMs > retryHungWithinMs)
          return omitOrThrow(object, error, mayLack)
      }
      at = (at + 1) % sources.length
      if (isSourceOpen || !isTransientOutage(error)) failureCount += 1
      else sourcesDownAtMs ??= performance.now()
      // True if the sources are unavailable and each has been tried since the last wait.
      const hasTriedAllSources = sourcesDownAtMs !== undefined && at === 0
      const hasTimedOut = hasTriedAllSources && performance.now() - (sourcesDownAtMs ?? 0) >= retryTiming.within * 1000
      if (hasTimedOut || failureCount >= maxAttempts + sources.length - 1) return omitOrThrow(object, error, mayLack)
      const nextSourceText = sources.length > 1 ? `, from ${sources[at]}` : ''
      log(`${object.name} is copied again${nextSourceText}: ${errorMessage(error)}`, 'milestone')
      if (hasTriedAllSources) await pause(retryTiming.every * 1000, undefined, { signal })
    }
  }
}

/** Returns the entry that marks the object as absent. @throws the error if the backup can't do without this object */
function omitOrThrow(
  { what: objectKind, name, from }: PlannedBackupObject,
  error: unknown,
  mayOmitObject: boolean,
): ComponentAbsentFromBackup {
  if (objectKind === 'node-files' && (mayOmitObject || isTransientOutage(error)))
    return { what: `files of ${from}`, why: errorMessage(error), kind: 'master-files' }
  if (mayOmitObject && backupObjectKinds.some(({ kind, place }) => kind === objectKind && place))
    return { what: name, why: errorMessage(error) }
  throw error
}

/** Replicated logs are named after the master that they come from. */
const getObjectName = ({ what: objectKind, name }: PlannedBackupObject, sourceMasterName: string): string =>
  objectKind === 'replicated-logs' ? `replicated-log/${sourceMasterName}.tar` : name
