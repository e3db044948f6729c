// Reads a unit's journal on many nodes, merged by time. Call it repeatedly to follow the journal.

import { errorMessage } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import type { NodeName } from '../../plan/types.ts'
import { chooseLogReader, type LogReader } from './server-log.ts'
import {
  buildJournalctlSinceFlag,
  maxJournalEntriesPerRead,
  type SystemdJournalBatch,
  type SystemdJournalEntry,
} from './systemd-journal.ts'

export interface NodeJournalEntry extends SystemdJournalEntry {
  readonly node: NodeName
}

export interface MergedJournalListener {
  entries(entries: readonly NodeJournalEntry[]): void
  /** Receives notices for the user, such as an unreadable node or dropped entries. */
  note(notice: string): void
}

type Answer = { readonly node: NodeName } & (SystemdJournalBatch | { readonly error: string })

interface LogRequest {
  readonly nodes: readonly NodeName[]
  readonly unit: string | undefined
  readonly since: number
}

export function createMergedJournalReader(
  ctx: Pick<ClusterContext, 'hosts' | 'file' | 'setupAtLogin'>,
  { nodes, unit, since }: LogRequest,
  listener: MergedJournalListener,
) {
  const cursorFlagByNode = new Map(nodes.map(node => [node, buildJournalctlSinceFlag(since)]))
  const createReader = (node: NodeName) => chooseLogReader(findEnsembleMember(ctx, node), unit, ctx)
  // Refuses at once if a node needs a unit to be named.
  nodes.forEach(createReader)
  const readerByNode = new Map<NodeName, LogReader>()
  const unreadableNodes = new Set<NodeName>()
  let heldBackEntries: readonly NodeJournalEntry[] = []

  const readJournal = async (node: NodeName): Promise<Answer> => {
    try {
      const host = await ctx.hosts.host(node)
      // The login finds a member's container and settings.
      const read = readerByNode.get(node) ?? createReader(node)
      readerByNode.set(node, read)
      return { node, ...(await read(host, cursorFlagByNode.get(node) ?? '')) }
    } catch (error) {
      return { node, error: errorMessage(error) }
    }
  }

  /** Reports once when a node becomes unreadable, and once when it recovers. */
  const reportReadStatus = (nodeRead: Answer) => {
    const { node } = nodeRead
    if ('error' in nodeRead) {
      if (!unreadableNodes.has(node)) listener.note(`The journal of ${node} can't be read: ${nodeRead.error}`)
      unreadableNodes.add(node)
      return
    }
    if (unreadableNodes.delete(node)) listener.note(`The journal of ${node} can be read again.`)
    for (const note of nodeRead.notes ?? []) listener.note(note)
    if (nodeRead.cut) listener.note(`${node} has more entries; only the newest ${maxJournalEntriesPerRead} are shown.`)
  }

  return {
    /** The nodes that could not be read in the last round. */
    get silent(): readonly NodeName[] {
      return [...unreadableNodes]
    },

    /**
     * Reads new entries from all nodes and passes them to the listener. If `willReadAgain` is true, another call
     * follows soon, so entries newer than the earliest node's answer are held back for one round to keep the order.
     * Never longer, or one wrong clock would hide all other nodes' entries.
     */
    async read(willReadAgain: boolean): Promise<void> {
      const readResults = await mapParallel(nodes, maxParallelNodes, readJournal)
      for (const readResult of readResults) reportReadStatus(readResult)
      const batches = readResults.flatMap(readResult => ('error' in readResult ? [] : [readResult]))
      for (const { node, next } of batches) cursorFlagByNode.set(node, next)
      const newEntries = batches.flatMap(({ node, entries }) => entries.map(entry => ({ ...entry, node })))
      const cutoffMicroseconds = willReadAgain ? Math.min(...batches.map(({ upTo }) => upTo)) : Number.POSITIVE_INFINITY
      const readyEntries = [...heldBackEntries, ...newEntries.filter(({ time }) => time <= cutoffMicroseconds)]
      heldBackEntries = newEntries.filter(({ time }) => time > cutoffMicroseconds)
      listener.entries(readyEntries.toSorted((a, b) => a.time - b.time))
    },
  }
}

/** The most lines shown of one journal entry, because a node could return a hundred million line breaks. */
const maxLinesPerEntry = 1000

/** Formats an entry as `2026-11-20T02:00:00.123Z m1 text`, with that prefix on each of its lines. */
export function formatJournalEntry({ node, time: micros, text }: NodeJournalEntry): string {
  const messageLines = text.split('\n', maxLinesPerEntry + 1)
  if (messageLines.length > maxLinesPerEntry) messageLines[maxLinesPerEntry] = '… the rest of this entry is not shown'
  return messageLines.map(messageLine => `${new Date(micros / 1000).toISOString()} ${node} ${messageLine}\n`).join('')
}
