// The stores of a cluster: the main one, and those under `copies`.

import type { CommandReport } from '../../base/command-report.ts'
import { DcosctlError, OperationError, toErrorJson, usageError } from '../../base/errors.ts'
import { trackPendingStoreCall } from '../../base/pending-calls.ts'
import {
  addStoreFlag,
  type Suggestion,
  suggest,
  uniqueSuggestions,
  whileSuggestingStore,
} from '../../base/text/suggestion.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import { type ClusterFile, mainStoreName } from '../config/schema.ts'
import type { BackupStoreContext, ClusterContext } from './cluster-context.ts'
import { openStore } from './open-store.ts'
import { toUserFacingError } from './operator-error.ts'

export const listCopyStoreNames = ({ file }: Pick<ClusterContext, 'file'>): readonly string[] =>
  Object.keys(file.copies ?? {})
export const listStoreNames = (ctx: Pick<ClusterContext, 'file'>): readonly string[] => [
  mainStoreName,
  ...listCopyStoreNames(ctx),
]
export const getStoreName = ({ copy }: Pick<ClusterContext, 'copy'>): string => copy?.name ?? mainStoreName

/** Returns the cluster file's settings for the context's current store. */
export const getStoreSettings = ({ file, copy }: Pick<ClusterContext, 'file' | 'copy'>): ClusterFile['store'] =>
  copy ? file.copies?.[copy.name] : file.store

/**
 * Returns a context for the same cluster that uses the named store (by default, the current one).
 * @throws DcosctlError USAGE
 */
export function getContextForStore<W extends BackupStoreContext>(ctx: W, storeName: string = getStoreName(ctx)): W {
  if (storeName === getStoreName(ctx)) return ctx
  const openMainStore = ctx.copy?.openMain ?? ctx.store
  if (storeName === mainStoreName) return { ...ctx, copy: undefined, store: openMainStore }
  assertStoreExists(ctx, storeName)
  const openCopyStore = () => openStore({ ...ctx.file, store: ctx.file.copies?.[storeName] }, `copies.${storeName}`)
  return { ...ctx, copy: { name: storeName, openMain: openMainStore }, store: openCopyStore }
}

/** Returns a context whose only store has another cluster's backups: the one under `restoreFrom`, else the current one. */
export function getContextForOtherCluster<W extends BackupStoreContext>(ctx: W, clusterName: string): W {
  const { copies: _, restoreFrom: storeByCluster = {}, ...fileWithoutCopies } = ctx.file
  const openOtherStore = Object.hasOwn(storeByCluster, clusterName)
    ? () => openStore({ ...ctx.file, store: storeByCluster[clusterName] }, `restoreFrom.${clusterName}`)
    : ctx.store
  return { ...ctx, file: { ...fileWithoutCopies, restoreFrom: storeByCluster }, copy: undefined, store: openOtherStore }
}

/**
 * Checks that the cluster file has a store with this name.
 * @throws DcosctlError USAGE
 */
export function assertStoreExists(ctx: Pick<ClusterContext, 'file'>, name: string): void {
  if (listStoreNames(ctx).includes(name)) return
  throw usageError(`The cluster file has no store called ${name}.`, `use one of: ${listStoreNames(ctx).join(', ')}`)
}

const storeTimeoutMs = 30_000

/** Limits the time for a query to one store, so that an unresponsive store does not hold up the others. */
export const withStoreTimeLimit = <T>(storeCallPromise: Promise<T>, timeoutMs = storeTimeoutMs): Promise<T> =>
  withTimeLimit(
    timeoutMs,
    trackPendingStoreCall('network', () => storeCallPromise),
    () => new OperationError(`no answer within ${timeoutMs / 1000} s`),
  )

type Failure = ReturnType<typeof toErrorJson>
type WithCopies<Json> = Json & { readonly copies?: readonly ({ readonly name: string } & (Json | Failure))[] }

/**
 * Runs `runInStore` on each store in turn, or just on `onlyStoreName`. A failing store does not stop the others.
 * @throws DcosctlError at the end if the main store gave no answer at all
 */
export async function runInEveryStore<Json extends object>(
  ctx: ClusterContext,
  onlyStoreName: string | undefined,
  runInStore: (ctx: ClusterContext) => Promise<CommandReport<Json>>,
  { changesStores = false }: { readonly changesStores?: boolean } = {},
): Promise<CommandReport<WithCopies<Json>>> {
  if (listCopyStoreNames(ctx).length === 0) return runInStore(getContextForStore(ctx, onlyStoreName))
  const firstAttempt = await attempt(getContextForStore(ctx, onlyStoreName), onlyStoreName ?? mainStoreName, runInStore)
  const storeAttempts = [firstAttempt]
  for (const copyStoreName of onlyStoreName === undefined ? listCopyStoreNames(ctx) : []) {
    if (storeAttempts.some(({ error }) => error?.code === 'USAGE' || error?.code === 'INTERRUPTED')) break
    storeAttempts.push(await attempt(getContextForStore(ctx, copyStoreName), copyStoreName, runInStore))
  }
  const combinedError = combineStoreErrors(storeAttempts, changesStores)
  if (!firstAttempt.report) throw combinedError
  const copyStoreResultJsons = storeAttempts.slice(1).map(({ name, resultJson }) => ({ name, ...resultJson }))
  const joinedText = storeAttempts
    .flatMap(({ name, report }) => (report?.text ? `Store ${name}\n${report.text}` : []))
    .join('\n\n')
  return { text: joinedText, json: { ...firstAttempt.report.json, copies: copyStoreResultJsons }, error: combinedError }
}

interface Attempt<Json> {
  readonly name: string
  readonly report?: CommandReport<Json>
  readonly resultJson: Json | Failure
  readonly error: DcosctlError | undefined
}

async function attempt<Json>(
  ctx: ClusterContext,
  storeName: string,
  runInStore: (ctx: ClusterContext) => Promise<CommandReport<Json>>,
): Promise<Attempt<Json>> {
  try {
    const storeReport = await whileSuggestingStore(toStoreFlag(storeName), () => runInStore(ctx))
    return { name: storeName, report: storeReport, resultJson: storeReport.json, error: storeReport.error }
  } catch (error) {
    const userFacingError = toUserFacingError(error)
    if (!(userFacingError instanceof DcosctlError)) throw error
    return { name: storeName, resultJson: toErrorJson(userFacingError), error: userFacingError }
  }
}

function combineStoreErrors(attempts: readonly Attempt<unknown>[], changesStores: boolean): DcosctlError | undefined {
  const failures = attempts.flatMap(({ name, error }) => (error ? { name, error } : []))
  const firstError = failures[0]?.error
  if (!firstError || firstError.code === 'USAGE') return firstError
  const toStoreLines = (storeName: string, storeText: string) => `Store ${storeName}: ${storeText}`.split('\n')
  // REFUSED promises that nothing was changed in any store, so use FAILED once work has begun.
  const mayHaveChangedAnyStore = changesStores && attempts.some(({ error }) => error?.code !== 'REFUSED')
  return new DcosctlError(firstError.code === 'REFUSED' && mayHaveChangedAnyStore ? 'FAILED' : firstError.code, {
    what: failures.flatMap(({ name, error }) => toStoreLines(name, error.message)),
    state: attempts.flatMap(({ name, error }) => toStoreLines(name, error ? (error.state ?? 'Failed.') : 'Succeeded.')),
    next: uniqueSuggestions(failures.flatMap(({ name, error }) => error.next.map(line => suggestInStore(name, line)))),
    cause: firstError.cause,
  })
}

/** Returns the value of `--store` that a command needs for this store, if it needs one. */
export const toStoreFlag = (storeName: string | undefined): string | undefined =>
  storeName === mainStoreName ? undefined : storeName

export const suggestInStore = (storeName: string | undefined, suggestion: Suggestion): Suggestion =>
  addStoreFlag(toStoreFlag(storeName), suggestion)

/** Runs a command in the store that it was given. What it suggests, also in an error, then acts on that store too. */
export async function withChosenStore<T>(
  ctx: ClusterContext,
  storeName: string | undefined,
  work: (storeCtx: ClusterContext) => Promise<T>,
): Promise<T> {
  const storeCtx = getContextForStore(ctx, storeName)
  if (toStoreFlag(storeName) === undefined) return work(storeCtx)
  return whileSuggestingStore(storeName, () => work(storeCtx)).catch((cause: unknown) => {
    const error = toUserFacingError(cause)
    if (!(error instanceof DcosctlError)) throw cause
    throw error.withSuggestions(error.next.map(suggestion => suggestInStore(storeName, suggestion)))
  })
}

/** Adds suggestions to try the other stores to the error for a backup that one store can't provide. */
export function addTryOtherStoreSuggestions(ctx: ClusterContext, used: string | undefined, error: unknown): unknown {
  const otherStoreNames = listStoreNames(ctx).filter(candidate => candidate !== (used ?? mainStoreName))
  const userFacingError = toUserFacingError(error)
  if (otherStoreNames.length === 0 || !(userFacingError instanceof DcosctlError)) return error
  return userFacingError.withSuggestions([
    ...otherStoreNames.map(otherStoreName => suggest`use another store: add  --store ${otherStoreName}`),
    ...userFacingError.next.map(suggestion => suggestInStore(used, suggestion)),
  ])
}
