// The stores of a cluster: the main one, and those under `copies`.

import { DcosctlError, Failed, wrongUsage } from '../../base/errors.ts'
import { trackCall } from '../../base/pending-calls.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import type { Report } from '../../cli/base-command.ts'
import { errorJson } from '../../cli/failure.ts'
import { toOperatorError } from '../../cli/operator-error.ts'
import { type ClusterFile, mainStore } from '../config/schema.ts'
import { openStore } from './open-store.ts'
import type { WithStore, World } from './world.ts'

export const copyNames = ({ file }: Pick<World, 'file'>): readonly string[] => Object.keys(file.copies ?? {})
export const storeNames = (world: Pick<World, 'file'>): readonly string[] => [mainStore, ...copyNames(world)]
export const storeNameOf = ({ copy }: Pick<World, 'copy'>): string => copy?.name ?? mainStore

/** Returns the cluster file's settings for the context's current store. */
export const storeSettings = ({ file, copy }: Pick<World, 'file' | 'copy'>): ClusterFile['store'] =>
  copy ? file.copies?.[copy.name] : file.store

/**
 * Returns a context for the same cluster that uses the named store (by default, the current one).
 * @throws DcosctlError USAGE
 */
export function inStore<W extends WithStore>(world: W, name: string = storeNameOf(world)): W {
  if (name === storeNameOf(world)) return world
  const openMain = world.copy?.openMain ?? world.store
  if (name === mainStore) return { ...world, copy: undefined, store: openMain }
  requireStoreName(world, name)
  const store = () => openStore({ store: world.file.copies?.[name] }, `copies.${name}`)
  return { ...world, copy: { name, openMain }, store }
}

/** @throws DcosctlError USAGE */
export function requireStoreName(world: Pick<World, 'file'>, name: string): void {
  if (storeNames(world).includes(name)) return
  throw wrongUsage(`The cluster file has no store called ${name}.`, `use one of: ${storeNames(world).join(', ')}`)
}

const storeTimeoutMs = 30_000

/** Limits the time for a query to one store, so that an unresponsive store does not hold up the others. */
export const withStoreTimeLimit = <T>(look: Promise<T>, timeoutMs = storeTimeoutMs): Promise<T> =>
  withTimeLimit(
    timeoutMs,
    trackCall('network', () => look),
    () => new Failed(`no answer within ${timeoutMs / 1000} s`),
  )

type Failure = ReturnType<typeof errorJson>
type WithCopies<Json> = Json & { readonly copies?: readonly ({ readonly name: string } & (Json | Failure))[] }

/**
 * Runs `work` on each store in turn, or just on `only`. A failing store does not stop the others.
 * @throws DcosctlError at the end if the main store gave no answer at all
 */
export async function inEveryStore<Json extends object>(
  world: World,
  only: string | undefined,
  work: (world: World) => Promise<Report<Json>>,
  { isChanging = false }: { readonly isChanging?: boolean } = {},
): Promise<Report<WithCopies<Json>>> {
  if (copyNames(world).length === 0) return work(inStore(world, only))
  const first = await attempt(inStore(world, only), only ?? mainStore, work)
  const all = [first]
  for (const name of only === undefined ? copyNames(world) : []) {
    if (all.some(({ ending }) => ending?.code === 'USAGE' || ending?.code === 'INTERRUPTED')) break
    all.push(await attempt(inStore(world, name), name, work))
  }
  const ending = commonEnding(all, isChanging)
  if (!first.report) throw ending
  const copies = all.slice(1).map(({ name, json }) => ({ name, ...json }))
  const text = all
    .flatMap(({ name, report }) => (report?.text ? `Store ${name}\n${adviceFor(name, report.text)}` : []))
    .join('\n\n')
  return { text, json: { ...first.report.json, copies }, ending }
}

interface Attempt<Json> {
  readonly name: string
  readonly report?: Report<Json>
  readonly json: Json | Failure
  readonly ending: DcosctlError | undefined
}

async function attempt<Json>(
  world: World,
  name: string,
  work: (world: World) => Promise<Report<Json>>,
): Promise<Attempt<Json>> {
  try {
    const report = await work(world)
    return { name, report, json: report.json, ending: report.ending }
  } catch (error) {
    const ending = toOperatorError(error)
    if (!(ending instanceof DcosctlError)) throw error
    return { name, json: errorJson(ending), ending }
  }
}

function commonEnding(all: readonly Attempt<unknown>[], isChanging: boolean): DcosctlError | undefined {
  const failed = all.flatMap(({ name, ending }) => (ending ? { name, ending } : []))
  const first = failed[0]?.ending
  if (!first || first.code === 'USAGE') return first
  const about = (name: string, text: string) => `Store ${name}: ${text}`.split('\n')
  // REFUSED promises that nothing was changed in any store, so use FAILED once work has begun.
  const hasBegun = isChanging && all.some(({ ending }) => ending?.code !== 'REFUSED')
  return new DcosctlError(first.code === 'REFUSED' && hasBegun ? 'FAILED' : first.code, {
    what: failed.flatMap(({ name, ending }) => about(name, ending.message)),
    state: all.flatMap(({ name, ending }) => about(name, ending ? (ending.state ?? 'Failed.') : 'Succeeded.')),
    next: [...new Set(failed.flatMap(({ name, ending }) => ending.next.map(line => adviceFor(name, line))))],
    cause: first.cause,
  })
}

/**
 * Adds `--store NAME` to suggested commands, so that advice about a copy can't act on the main store, where the same
 * backup may be good.
 */
export const adviceFor = (store: string | undefined, text: string): string =>
  store === undefined || store === mainStore
    ? text
    : text.replaceAll(
        /dcosctl (?:backup (?:list|show|verify|prune|remove|sign|diff)|restore)\b/g,
        `$& --store ${store}`,
      )

/** Adds suggestions to try the other stores to the error for a backup that one store can't provide. */
export function withOtherStores(world: World, used: string | undefined, error: unknown): unknown {
  const others = storeNames(world).filter(name => name !== (used ?? mainStore))
  const ending = toOperatorError(error)
  if (others.length === 0 || !(ending instanceof DcosctlError)) return error
  const { code, message, state, next, cause } = ending
  return new DcosctlError(code, {
    what: message.split('\n'),
    state: state?.split('\n') ?? [],
    next: [
      ...others.map(name => `use another store: add  --store ${name}`),
      ...next.map(line => adviceFor(used, line)),
    ],
    cause,
  })
}
