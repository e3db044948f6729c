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
  { donor = name, ...editedFields }: MemberEdit,
): EnsembleMember {
  const donorMember = members.find(member => member.name === donor)
  if (!donorMember) throw new OperationError(`the cluster file has no member ${donor}`)
  const { port, user, jump, unit, start, runAs, config, dataDir, dataLogDir, clientPort, loopback } = donorMember
  const oldEntry = members.find(member => member.name === name) ?? { name, address: '', port, user, jump }
  const installationFields = { unit, start, runAs, config, dataDir, dataLogDir, clientPort, loopback }
  // The first `editedFields` only gives a new entry the usual order.
  const mergedEntry = { ...oldEntry, ...editedFields, ...installationFields, ...editedFields }
  const normalizedFields = {
    observer: mergedEntry.observer || undefined,
    dataLogDir: mergedEntry.dataLogDir === mergedEntry.dataDir ? undefined : mergedEntry.dataLogDir,
  }
  // JSON leaves out what is undefined.
  return JSON.parse(JSON.stringify({ ...mergedEntry, ...normalizedFields }))
}

export function parseMembers(fileText: string): readonly EnsembleMember[] {
  const parseResult = parseClusterFile(fileText)
  if ('findings' in parseResult)
    throw new OperationError(parseResult.findings.map(({ path, says }) => `${path} ${says}`).join('; '))
  const { members = [] } = parseResult.file
  return members
}

/** @throws OperationError if the file is written in a way that this can't edit */
export function editMemberInText(fileText: string, memberName: NodeName, memberEdit: MemberEdit | null): string {
  const members = parseMembers(fileText)
  const oldEntry = members.find(member => member.name === memberName)
  const newEntry = memberEdit ? applyMemberEdit(members, memberName, memberEdit) : undefined
  if (isDeepStrictEqual(oldEntry, newEntry)) return fileText
  const entryIndex = oldEntry ? members.indexOf(oldEntry) : members.length
  const list = parseDocument(fileText).get('members', true)
  if (!isSeq(list) || list.flow) throw new OperationError('`members` is no list with a dash before each entry')
  const { startOffset, endOffset, dash, item } = locateEntry(fileText, list, Math.min(entryIndex, members.length - 1))
  const lineBreak = fileText.includes('\r\n') ? '\r\n' : '\n'
  const entryLines = newEntry ? formatEntry(newEntry, oldEntry && { item, entry: oldEntry }) : []
  const commentsAfterDash = (oldEntry && newEntry && fileText.slice(startOffset, item.range?.[0]).match(/#.*/g)) || []
  const entryText = [...commentsAfterDash, ...entryLines]
    .map((line, lineIndex) => `${lineIndex === 0 ? dash : ' '.repeat(dash.length)}${line}${lineBreak}`)
    .join('')
  const textBefore = fileText.slice(0, oldEntry ? startOffset : endOffset)
  const newText = textBefore + (textBefore.endsWith('\n') ? '' : lineBreak) + entryText + fileText.slice(endOffset)
  if (isDeepStrictEqual(parseMembers(newText), members.toSpliced(entryIndex, 1, ...(newEntry ? [newEntry] : []))))
    return newText
  throw new OperationError('other entries would change too, as through an alias')
}

/** Returns the offsets of an entry's whole lines, without the comments and blank lines that follow it. */
function locateEntry(
  fileText: string,
  yamlMembers: YAMLSeq,
  entryIndex: number,
): { startOffset: number; endOffset: number; dash: string; item: YAMLMap } {
  const yamlEntry = yamlMembers.items[entryIndex]
  if (!isMap(yamlEntry) || !yamlEntry.range) throw new OperationError('an entry of `members` is an alias')
  const [valueStart, valueEnd] = yamlEntry.range
  const dashMatch = [...fileText.slice(0, valueStart).matchAll(/^ *-(?=\s)/gm)].at(-1)
  const lineEnd = fileText.indexOf('\n', fileText.slice(0, valueEnd).trimEnd().length)
  return {
    startOffset: dashMatch?.index ?? 0,
    endOffset: lineEnd < 0 ? fileText.length : lineEnd + 1,
    dash: `${dashMatch?.[0]} `,
    item: yamlEntry,
  }
}

function formatEntry(
  newEntry: EnsembleMember,
  old: { readonly item: YAMLMap; readonly entry: EnsembleMember } | undefined,
): readonly string[] {
  const yamlDocument = new Document(old?.item ?? {})
  const [oldValues, newValues] = [new Map(Object.entries(old?.entry ?? {})), new Map(Object.entries(newEntry))]
  for (const fieldName of oldValues.keys()) if (!newValues.has(fieldName)) yamlDocument.delete(fieldName)
  for (const [key, value] of newValues) if (!isDeepStrictEqual(value, oldValues.get(key))) yamlDocument.set(key, value)
  // These are outside the lines that are replaced.
  if (old)
    Object.assign(old.item, { commentBefore: null, comment: old.item.flow ? old.item.comment?.split('\n')[0] : null })
  return yamlDocument.toString({ lineWidth: 0, verifyAliasOrder: false }).trim().split(/\r?\n/)
}
