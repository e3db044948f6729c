// Reads the facts of a node, and keeps those of its last healthy states in the state folder.
import { createHmac, randomBytes } from 'node:crypto'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { ignoreMissing, OperationError } from '../../../base/errors.ts'
import { writeFileAtomically } from '../../../base/files/atomic-write.ts'
import { readSmallFile } from '../../../base/files/small-file.ts'
import { hashJson } from '../../../base/same-json.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { getClusterKindAdapter } from '../../context/kind.ts'
import { nodeFactSchema, parseNodeFacts } from '../../host/node-facts.ts'
import { buildNodeFactsScript } from '../../host/node-facts-script.ts'
import { isStray } from '../zookeeper/stray-members.ts'
import { runAsRootOnNode } from './node.ts'

const nodeRecordSchema = z.object({
  at: z.iso.datetime(),
  address: z.string(),
  /** Identifies the key of the HMACs in `facts`. */
  keyId: z.string(),
  isHealthy: z.boolean(),
  services: z.string(),
  facts: z.array(nodeFactSchema).readonly(),
  configPeriod: z.object({ from: z.number(), to: z.number() }).exactOptional(),
  serverStartSeconds: z.number().exactOptional(),
})
export type NodeRecord = z.infer<typeof nodeRecordSchema>

const timeoutMs = 15_000
const maxBytes = 2 * 1024 * 1024

/** Stands in for the stored key until a first record is kept. Commands that only read don't create one. */
const temporaryKey = randomBytes(32).toString('hex')

const getFolder = (stateFolder: string): string => join(stateFolder, 'nodes')
const readKey = async (stateFolder: string): Promise<string | undefined> =>
  (await ignoreMissing(readSmallFile(join(getFolder(stateFolder), '.key'), 1024))) || undefined

/**
 * Returns the node's present facts, and writes nothing.
 * @throws OperationError, and connection errors
 */
export async function fetchNodeRecord(ctx: ClusterContext, node: NodeName): Promise<NodeRecord> {
  const hmacKey = (ctx.stateFolder === undefined ? undefined : await readKey(ctx.stateFolder)) ?? temporaryKey
  const hashSecret = (secret: string) => createHmac('sha256', hmacKey).update(secret).digest('hex').slice(0, 32)
  await ctx.hosts.host(node)
  const nodeFactsScript = buildNodeFactsScript(getClusterKindAdapter(ctx).getServiceLayout(ctx, node))
  const factsScriptOutput = await runAsRootOnNode(ctx, node, nodeFactsScript, {
    purpose: 'reading its settings',
    runAs: 'root-if-allowed',
    timeoutMs,
    maxOutputBytes: maxBytes,
  })
  const nodeAddress = ctx.nodes.get(node)?.address ?? node
  const facts = parseNodeFacts(factsScriptOutput, nodeAddress, hashSecret)
  if (!facts) throw new OperationError(`${node} did not report all its settings`)
  // A server that has lost its id or its peers may well listen.
  const isHealthy = facts.isHealthy && !isStray(ctx, node) && ctx.setupAtLogin?.get(node)?.myidProblem === undefined
  return { at: new Date().toISOString(), address: nodeAddress, keyId: hashSecret('key id'), ...facts, isHealthy }
}

const getRecordFile = (stateFolder: string, node: NodeName): string =>
  join(getFolder(stateFolder), `${encodeURIComponent(node)}.json`)

/** Returns the record that shows zoo.cfg as a server has read it that started at this time. */
export const findRecordOfStart = (records: readonly NodeRecord[], startSeconds = 0): NodeRecord | undefined =>
  records.find(({ configPeriod: period }) => period && period.from <= startSeconds && startSeconds <= period.to)

/**
 * Returns the last healthy record of this node, the last one before it that differs, and that of its ZooKeeper's start.
 * Unreadable ones are left out.
 */
export async function readNodeRecords(
  { stateFolder, nodes }: ClusterContext,
  node: NodeName,
): Promise<readonly NodeRecord[]> {
  if (stateFolder === undefined) return []
  try {
    const recordsJson = await readSmallFile(getRecordFile(stateFolder, node), 4 * maxBytes)
    const storedRecords = z.array(nodeRecordSchema).parse(JSON.parse(recordsJson))
    return storedRecords.filter(({ address }) => address === nodes.get(node)?.address)
  } catch {
    return []
  }
}

/**
 * Reads the node's facts, and keeps them if it is healthy. Never throws: no backup or run fails because of them.
 * Returns undefined if the node could not be asked in time.
 */
export async function recordNodeFacts(ctx: ClusterContext, node: NodeName): Promise<NodeRecord | undefined> {
  const { stateFolder } = ctx
  if (stateFolder !== undefined) await ensureKey(stateFolder).catch(() => {})
  const buildTimeoutError = () => new OperationError(`${node} did not answer`)
  const newRecord = await withTimeLimit(timeoutMs, fetchNodeRecord(ctx, node), buildTimeoutError).catch(() => undefined)
  if (newRecord?.isHealthy && stateFolder !== undefined) {
    const hashFacts = ({ facts }: NodeRecord) => hashJson(facts.map(({ name, value }) => `${name}=${value}`).toSorted())
    const storedRecords = await readNodeRecords(ctx, node)
    const earlierRecord = storedRecords.find(storedRecord => hashFacts(storedRecord) !== hashFacts(newRecord))
    const recordOfStart = findRecordOfStart([newRecord, ...storedRecords], newRecord.serverStartSeconds)
    const recordsJson = JSON.stringify(
      [...new Set([newRecord, earlierRecord, recordOfStart])].filter(Boolean),
      undefined,
      1,
    )
    await writeFileAtomically(getRecordFile(stateFolder, node), `${recordsJson}\n`, 0o600).catch(() => {})
  }
  return newRecord
}

/** The nodes of one command are recorded at the same time, and must share one new key. */
const keyCreations = new Map<string, Promise<void>>()

function ensureKey(stateFolder: string): Promise<void> {
  const createKeyIfMissing = async () => {
    if ((await readKey(stateFolder)) !== undefined) return
    await mkdir(getFolder(stateFolder), { recursive: true, mode: 0o700 })
    await writeFileAtomically(join(getFolder(stateFolder), '.key'), randomBytes(32).toString('hex'), 0o600)
  }
  const creation = keyCreations.get(stateFolder) ?? createKeyIfMissing().finally(() => keyCreations.delete(stateFolder))
  keyCreations.set(stateFolder, creation)
  return creation
}
