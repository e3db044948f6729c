// Reads from the etcd member on a master. It needs no DNS, unlike `dcos-etcdctl`.
import { z } from 'zod'
import { OperationError } from '../../../base/errors.ts'
import { tryParseJson } from '../../../clients/http/service.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { etcdctlScript } from '../../../cluster/dcos/programs.ts'
import type { NodeName } from '../../../plan/types.ts'

const maxAnswerBytes = 64 * 1024 * 1024

const rangeAnswer = z.object({
  header: z.object({ revision: z.number() }),
  count: z.number().default(0),
  kvs: z.array(z.object({ key: z.string(), value: z.string().default('') })).default([]),
})

export interface LiveEtcdRange {
  /** In decimal. */
  readonly clusterId: string
  readonly revision: number
  readonly keyCount: number
  /** The keys, decoded as Latin-1, and their values. */
  readonly keys: ReadonlyMap<string, Uint8Array>
}

/**
 * Runs `etcdctl get` for all keys, with these flags.
 * @throws NodeError if etcd does not answer; OperationError
 */
export async function readEtcdRange(
  ctx: ClusterContext,
  node: NodeName,
  ...etcdctlFlags: readonly string[]
): Promise<LiveEtcdRange> {
  const host = await ctx.hosts.host(node)
  const etcdctlOutput = await runScriptOrThrow(host, 'asking etcd', etcdctlScript, {
    runAs: 'root',
    variables: { address: host.address },
    args: ['get', '', '--from-key', ...etcdctlFlags],
    timeoutMs: 30_000,
    maxOutputBytes: maxAnswerBytes,
  })
  // The id has 64 bits, which JSON.parse would round.
  const etcdClusterId = /"cluster_id":(\d+)/.exec(etcdctlOutput)?.[1]
  // The message of a SyntaxError would quote its input, which may be a secret value.
  const response = rangeAnswer.safeParse(tryParseJson(etcdctlOutput)).data
  if (!response || !etcdClusterId) throw new OperationError(`etcdctl on ${node} printed something other than keys`)
  const valueByKey = new Map(
    response.kvs.map(({ key, value }) => [Buffer.from(key, 'base64').toString('latin1'), Buffer.from(value, 'base64')]),
  )
  return { clusterId: etcdClusterId, revision: response.header.revision, keyCount: response.count, keys: valueByKey }
}

/** The flags with which `readEtcdRange` only counts the keys. */
export const countOnlyFlags = ['--keys-only', '--limit=1'] as const
