// The options of `restore`, read from the command line.

import { usageError } from '../../base/errors.ts'
import { parseIsoTime } from '../../base/text/iso-time.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { normalizeServiceName, serviceZnodePrefix } from '../../cluster/dcos/service-name.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { Acceptance, AcceptedRisk, RestoreMode } from '../../plan/types.ts'
import { appIdSchema } from '../../plan/values.ts'
import type { Manifest } from '../../store/manifest.ts'
import type { ApplicationChoices } from './applications/options.ts'

/** The part of a backup to restore, as given by `--only`. */
export type RestoreScope =
  | { readonly kind: 'zookeeper' }
  /** With `service`, the path holds its znodes: those of an SDK service, or all of Marathon's state. */
  | { readonly kind: 'path'; readonly path: string; readonly service?: string }
  | { readonly kind: 'replicated-log' }
  | { readonly kind: 'marathon'; readonly group: string }
  | { readonly kind: 'metronome' }
  | { readonly kind: 'etcd' }
  | { readonly kind: 'iam' }

export interface RestoreEffect {
  /** It overwrites or deletes something. */
  readonly replaces: boolean
  readonly creates: boolean
}

export interface RestoreOptions {
  readonly scope: RestoreScope
  /** The point to restore to, within the backup's logs: a zxid, or a time on the leader's clock. */
  readonly at: { readonly zxid: bigint } | { readonly time: Date } | undefined
  /** The znode path to restore a subtree to, instead of its original one. */
  readonly into: string | undefined
  readonly how: RestoreMode
  /** Through the API, sequence counters that are more steps than this behind are not restored. */
  readonly skipCountersAbove?: number | undefined
  /** The master to rebuild from the other masters, after it lost its data. */
  readonly node: string | undefined
  /** Path of an age identity file. */
  readonly identity: string | undefined
  /** The cluster that the backup is of, if it is another one. */
  readonly otherCluster?: string | undefined
  /** The acceptances of the risks that the backup has. */
  readonly accepted: readonly AcceptedRisk[]
  /** All that the operator has accepted. */
  readonly acceptedRisks?: readonly Acceptance[]
  readonly forApplications?: ApplicationChoices
  /** Is told what a restore by path would change, which its plan does not show. */
  readonly onCompared?: (effect: RestoreEffect) => void
}

/** Parses `--only` into the part of a backup to restore. @throws DcosctlError USAGE for an unknown value */
export function parseOnlyFlag(word: string): RestoreScope {
  if (word === 'zookeeper' || word === 'replicated-log' || word === 'metronome' || word === 'etcd' || word === 'iam')
    return { kind: word }
  if (word === 'marathon') return { kind: 'marathon', group: '/' }
  const [, kind, path] = /^(path|marathon):(\/.*)$/.exec(word) ?? []
  if (kind === 'path' && path) return { kind, path: path.length > 1 ? path.replace(/\/$/, '') : path }
  if (kind === 'marathon' && path) return { kind, group: path.length > 1 ? path.replace(/\/$/, '') : path }
  const service = /^service:(.+)$/.exec(word)?.[1]
  if (service && appIdSchema.safeParse(service.replace(/^\/?/, '/')).success && service !== '/')
    return service.startsWith('/')
      ? { kind: 'path', path: '/marathon/state', service }
      : { kind: 'path', path: serviceZnodePrefix + normalizeServiceName(service), service }
  throw usageError(
    `Unknown value for --only: ${word}.`,
    suggest`use one of:  zookeeper, path:/a/znode, replicated-log, etcd, iam, marathon, marathon:/a/group, service:NAME, metronome`,
  )
}

/**
 * Parses a zxid or a time.
 * @throws DcosctlError USAGE for anything else
 */
export function parseAtFlag(flagValue: string): NonNullable<RestoreOptions['at']> {
  if (/^0x[0-9a-f]{1,16}$/i.test(flagValue)) return { zxid: BigInt(flagValue) }
  const epochMs = parseIsoTime(flagValue)
  // Without a zone it is local time, while dcosctl prints all times in UTC.
  const utcMs = parseIsoTime(`${flagValue}Z`)
  if (!Number.isNaN(utcMs) && utcMs !== epochMs)
    throw usageError(
      `--at ${flagValue} has no time zone, and this host is not in UTC.`,
      suggest`for UTC:  --at ${`${flagValue}Z`}`,
      suggest`for the time on this host:  --at ${new Date(epochMs).toISOString()}`,
    )
  if (!Number.isNaN(epochMs)) return { time: new Date(epochMs) }
  throw usageError(
    `Unknown value for --at: ${flagValue}.`,
    suggest`use a zxid:  --at 0x10000005d`,
    suggest`or a time:  --at 2026-11-20T02:00:00Z`,
  )
}

/**
 * Plans one kind of restore without changing anything. The plan's notes are the preview.
 * @throws DcosctlError USAGE or REFUSED
 */
export type RestorePlanner = (ctx: ClusterContext, manifest: Manifest, options: RestoreOptions) => Promise<DcosPlan>

/** Refuses options that do not apply to this kind of restore. @throws DcosctlError USAGE */
export function rejectInapplicableRestoreOptions(
  options: RestoreOptions,
  forbiddenOptions: readonly ('at' | 'into' | 'node')[],
): void {
  const misusedFlags = forbiddenOptions.filter(option => options[option] !== undefined).map(option => `--${option}`)
  if (misusedFlags.length === 0) return
  throw usageError(
    `${misusedFlags.join(' and ')} can't be used with --only ${options.scope.kind}.`,
    suggest`see:  dcosctl restore --help`,
  )
}
