// Adds, changes and removes an entry of `members` in the text of a cluster file. All comments stay, but those within a
// removed entry. Pure.

import { isDeepStrictEqual } from 'node:util'
import { Document, isMap, isSeq, parseDocument, type YAMLMap, type YAMLSeq } from 'yaml'
import { OperationError } from '../../base/errors.ts'
import type { MemberEdit } from '../../plan/actions/membership.ts'
import type { NodeName } from '../../plan/types.ts'
import { parseClusterFile } from './load.ts'
import type { EnsembleMember } from './schema.ts'

/** @throws OperationError if the entry that it builds on is gone */
export function applyMemberEdit(
  members: readonly EnsembleMember[],
  name: NodeName,
  { donor = name, ...editedFields }: MemberEdit,
): EnsembleMember {
  const templateMember = members.find(candidate => candidate.name === donor)
  if (!templateMember) throw new OperationError(`the cluster file has no member ${donor}`)
  const { port, user, jump, unit, start: startCommand, runAs, config, dataDir, dataLogDir, loopback } = templateMember
  const oldEntry = members.find(candidate => candidate.name === name)
  const oldOrDefaultEntry = oldEntry ?? { name, address: '', port, user, jump }
  // Clients know the port of a member whose machine is replaced.
  const { clientPort } = oldEntry ?? templateMember
  const installationFields = { unit, start: startCommand, runAs, config, dataDir, dataLogDir, clientPort, loopback }
  // The first `editedFields` only gives a new entry the usual order.
  const editedMember = { ...oldOrDefaultEntry, ...editedFields, ...installationFields, ...editedFields }
  const observerAndLogDir = {
    observer: editedMember.observer || undefined,
    dataLogDir: editedMember.dataLogDir === editedMember.dataDir ? undefined : editedMember.dataLogDir,
  }
  // JSON leaves out what is undefined.
  return JSON.parse(JSON.stringify({ ...editedMember, ...observerAndLogDir }))
}

export function parseMembers(fileText: string): readonly EnsembleMember[] {
  const parseResult = parseClusterFile(fileText)
  if ('findings' in parseResult)
    throw new OperationError(parseResult.findings.map(({ path, message }) => `${path} ${message}`).join('; '))
  const { members = [] } = parseResult.file
  return members
}

/** @throws OperationError if the file is written in a way that this can't edit */
export function editMemberInText(fileText: string, memberName: NodeName, memberEdit: MemberEdit | null): string {
  const members = parseMembers(fileText)
  const oldMember = members.find(listed => listed.name === memberName)
  const newMember = memberEdit ? applyMemberEdit(members, memberName, memberEdit) : undefined
  if (isDeepStrictEqual(oldMember, newMember)) return fileText
  const memberIndex = oldMember ? members.indexOf(oldMember) : members.length
  const list = parseDocument(fileText).get('members', true)
  if (!isSeq(list) || list.flow) throw new OperationError('`members` is no list with a dash before each entry')
  const { startOffset, endOffset, dash, item } = locateEntry(fileText, list, Math.min(memberIndex, members.length - 1))
  const lineBreak = fileText.includes('\r\n') ? '\r\n' : '\n'
  const newEntryYamlLines = newMember ? formatEntry(newMember, oldMember && { item, entry: oldMember }) : []
  const commentsAfterDash = (oldMember && newMember && fileText.slice(startOffset, item.range?.[0]).match(/#.*/g)) || []
  const newEntryText = [...commentsAfterDash, ...newEntryYamlLines]
    .map((entryLine, lineIndex) => `${lineIndex === 0 ? dash : ' '.repeat(dash.length)}${entryLine}${lineBreak}`)
    .join('')
  const textBefore = fileText.slice(0, oldMember ? startOffset : endOffset)
  const newText = textBefore + (textBefore.endsWith('\n') ? '' : lineBreak) + newEntryText + fileText.slice(endOffset)
  if (isDeepStrictEqual(parseMembers(newText), members.toSpliced(memberIndex, 1, ...(newMember ? [newMember] : []))))
    return newText
  throw new OperationError('other entries would change too, as through an alias')
}

/** Returns the offsets of an entry's whole lines, without the comments and blank lines that follow it. */
function locateEntry(
  fileText: string,
  yamlMembers: YAMLSeq,
  memberIndex: number,
): { startOffset: number; endOffset: number; dash: string; item: YAMLMap } {
  const memberYamlNode = yamlMembers.items[memberIndex]
  if (!isMap(memberYamlNode) || !memberYamlNode.range) throw new OperationError('an entry of `members` is an alias')
  const [entryStartOffset, entryEndOffset] = memberYamlNode.range
  const listDashMatch = [...fileText.slice(0, entryStartOffset).matchAll(/^ *-(?=\s)/gm)].at(-1)
  const lastLineEndOffset = fileText.indexOf('\n', fileText.slice(0, entryEndOffset).trimEnd().length)
  return {
    startOffset: listDashMatch?.index ?? 0,
    endOffset: lastLineEndOffset < 0 ? fileText.length : lastLineEndOffset + 1,
    dash: `${listDashMatch?.[0]} `,
    item: memberYamlNode,
  }
}

function formatEntry(
  newMember: EnsembleMember,
  old: { readonly item: YAMLMap; readonly entry: EnsembleMember } | undefined,
): readonly string[] {
  const entryYamlDoc = new Document(old?.item ?? {})
  const [oldValues, newValues] = [new Map(Object.entries(old?.entry ?? {})), new Map(Object.entries(newMember))]
  for (const fieldName of oldValues.keys()) if (!newValues.has(fieldName)) entryYamlDoc.delete(fieldName)
  for (const [key, value] of newValues) if (!isDeepStrictEqual(value, oldValues.get(key))) entryYamlDoc.set(key, value)
  // These are outside the lines that are replaced.
  if (old)
    Object.assign(old.item, { commentBefore: null, comment: old.item.flow ? old.item.comment?.split('\n')[0] : null })
  return entryYamlDoc.toString({ lineWidth: 0, verifyAliasOrder: false }).trim().split(/\r?\n/)
}
