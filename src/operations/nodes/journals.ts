// Reads a unit's journal on many nodes, merged by time. Call it repeatedly to follow the journal.
import { because } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import type { World } from '../../cluster/context/world.ts'
import type { NodeName } from '../../plan/types.ts'
import { type JournalEntry, mostEntries, type Read, readNodeJournal, sinceSeconds } from './journal.ts'

export interface NodeEntry extends JournalEntry {
  readonly node: NodeName
}

export interface Listener {
  entries(found: readonly NodeEntry[]): void
  /** Receives notices for the user, such as an unreadable node or dropped entries. */
  note(text: string): void
}

type Answer = { readonly node: NodeName } & (Read | { readonly error: string })

export function mergedJournals(
  { hosts }: Pick<World, 'hosts'>,
  { nodes, unit, since }: { readonly nodes: readonly NodeName[]; readonly unit: string; readonly since: number },
  listener: Listener,
) {
  const from = new Map(nodes.map(node => [node, sinceSeconds(since)]))
  const silent = new Set<NodeName>()
  let held: readonly NodeEntry[] = []

  const ask = async (node: NodeName): Promise<Answer> => {
    try {
      return { node, ...(await readNodeJournal(await hosts.host(node), unit, from.get(node) ?? '')) }
    } catch (error) {
      return { node, error: because(error) }
    }
  }

  /** Reports once when a node becomes unreadable, and once when it recovers. */
  const note = (answer: Answer) => {
    const { node } = answer
    if ('error' in answer) {
      if (!silent.has(node)) listener.note(`The journal of ${node} can't be read: ${answer.error}`)
      silent.add(node)
      return
    }
    if (silent.delete(node)) listener.note(`The journal of ${node} can be read again.`)
    if (answer.cut) listener.note(`${node} has more entries; only the newest ${mostEntries} are shown.`)
  }

  return {
    /** The nodes that could not be read in the last round. */
    get silent(): readonly NodeName[] {
      return [...silent]
    },

    /**
     * Emits new entries. If `more` is true, another call follows soon, so entries newer than the earliest node's answer
     * are held back for one round to keep the order. Never longer, or one wrong clock would hide all other nodes'
     * entries.
     */
    async read(more: boolean): Promise<void> {
      const answers = await mapParallel(nodes, nodesAtOnce, ask)
      for (const answer of answers) note(answer)
      const read = answers.flatMap(answer => ('error' in answer ? [] : [answer]))
      for (const { node, next } of read) from.set(node, next)
      const fresh = read.flatMap(({ node, entries }) => entries.map(entry => ({ ...entry, node })))
      const until = more ? Math.min(...read.map(({ upTo }) => upTo)) : Number.POSITIVE_INFINITY
      const told = [...held, ...fresh.filter(({ time }) => time <= until)]
      held = fresh.filter(({ time }) => time > until)
      listener.entries(told.toSorted((a, b) => a.time - b.time))
    },
  }
}

/** Limits one entry, because a node could return a hundred million line breaks. */
const mostLines = 1000

/** Formats an entry as `2026-11-20T02:00:00.123Z m1 text`, with that prefix on each of its lines. */
export function entryLines({ node, time, text }: NodeEntry): string {
  const lines = text.split('\n', mostLines + 1)
  if (lines.length > mostLines) lines[mostLines] = '… the rest of this entry is not shown'
  return lines.map(line => `${new Date(time / 1000).toISOString()} ${node} ${line}\n`).join('')
}
