// Adds, changes and removes an entry of `members` in the text of a cluster file. All comments stay, but those within a
// removed entry. Pure.

import { isDeepStrictEqual } from 'node:util'
import { Document, isMap, isSeq, parseDocument, type YAMLMap, type YAMLSeq } from 'yaml'
import { OperationError } from '../../base/errors.ts'
import type { MemberEdit } from '../../plan/membership-actions.ts'
import type { NodeName } from '../../plan/types.ts'
import { parseClusterFile } from './load.ts'
import type { EnsembleMember } from './schema.ts'

/** @throws OperationError if the entry that it builds on is gone */
export function applyMemberEdit(
  members: readonly EnsembleMember[],
  name: NodeName,
  { donor = name, ...keys }: MemberEdit,
): EnsembleMember {
  const template = members.find(member => member.name === donor)
  if (!template) throw new OperationError(`the cluster file has no member ${donor}`)
  const { port, user, jump, unit, start, runAs, config, dataDir, dataLogDir, clientPort, loopback } = template
  const oldEntry = members.find(member => member.name === name) ?? { name, address: '', port, user, jump }
  const installation = { unit, start, runAs, config, dataDir, dataLogDir, clientPort, loopback }
  // The first `keys` only gives a new entry the usual order.
  const entry = { ...oldEntry, ...keys, ...installation, ...keys }
  const defaults = {
    observer: entry.observer || undefined,
    dataLogDir: entry.dataLogDir === entry.dataDir ? undefined : entry.dataLogDir,
  }
  // JSON leaves out what is undefined.
  return JSON.parse(JSON.stringify({ ...entry, ...defaults }))
}

export function parseMembers(text: string): readonly EnsembleMember[] {
  const result = parseClusterFile(text)
  if ('findings' in result)
    throw new OperationError(result.findings.map(({ path, says }) => `${path} ${says}`).join('; '))
  const { members = [] } = result.file
  return members
}

/** @throws OperationError if the file is written in a way that this can't edit */
export function editMemberInText(text: string, name: NodeName, edit: MemberEdit | null): string {
  const members = parseMembers(text)
  const oldEntry = members.find(member => member.name === name)
  const newEntry = edit ? applyMemberEdit(members, name, edit) : undefined
  if (isDeepStrictEqual(oldEntry, newEntry)) return text
  const index = oldEntry ? members.indexOf(oldEntry) : members.length
  const list = parseDocument(text).get('members', true)
  if (!isSeq(list) || list.flow) throw new OperationError('`members` is no list with a dash before each entry')
  const { start, end, dash, item } = locateEntry(text, list, Math.min(index, members.length - 1))
  const lineBreak = text.includes('\r\n') ? '\r\n' : '\n'
  const lines = newEntry ? formatEntry(newEntry, oldEntry && { item, entry: oldEntry }) : []
  const dashComments = (oldEntry && newEntry && text.slice(start, item.range?.[0]).match(/#.*/g)) || []
  const entryText = [...dashComments, ...lines]
    .map((line, i) => `${i === 0 ? dash : ' '.repeat(dash.length)}${line}${lineBreak}`)
    .join('')
  const head = text.slice(0, oldEntry ? start : end)
  const newText = head + (head.endsWith('\n') ? '' : lineBreak) + entryText + text.slice(end)
  if (isDeepStrictEqual(parseMembers(newText), members.toSpliced(index, 1, ...(newEntry ? [newEntry] : []))))
    return newText
  throw new OperationError('other entries would change too, as through an alias')
}

/** Returns the offsets of an entry's whole lines, without the comments and blank lines that follow it. */
function locateEntry(
  text: string,
  list: YAMLSeq,
  index: number,
): { start: number; end: number; dash: string; item: YAMLMap } {
  const item = list.items[index]
  if (!isMap(item) || !item.range) throw new OperationError('an entry of `members` is an alias')
  const [valueStart, valueEnd] = item.range
  const dashMatch = [...text.slice(0, valueStart).matchAll(/^ *-(?=\s)/gm)].at(-1)
  const lineEnd = text.indexOf('\n', text.slice(0, valueEnd).trimEnd().length)
  return {
    start: dashMatch?.index ?? 0,
    end: lineEnd < 0 ? text.length : lineEnd + 1,
    dash: `${dashMatch?.[0]} `,
    item,
  }
}

function formatEntry(
  entry: EnsembleMember,
  old: { readonly item: YAMLMap; readonly entry: EnsembleMember } | undefined,
): readonly string[] {
  const document = new Document(old?.item ?? {})
  const [oldValues, newValues] = [new Map(Object.entries(old?.entry ?? {})), new Map(Object.entries(entry))]
  for (const key of oldValues.keys()) if (!newValues.has(key)) document.delete(key)
  for (const [key, value] of newValues) if (!isDeepStrictEqual(value, oldValues.get(key))) document.set(key, value)
  // These are outside the lines that are replaced.
  if (old)
    Object.assign(old.item, { commentBefore: null, comment: old.item.flow ? old.item.comment?.split('\n')[0] : null })
  return document.toString({ lineWidth: 0, verifyAliasOrder: false }).trim().split(/\r?\n/)
}
