// Reads a member's snapshots and logs as their owner, to find the old ones that it can do without.

import { OperationError } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import { streamMemberDataFile } from '../../cluster/discovery/zookeeper/member-data-files.ts'
import { getDataFolderVariables } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { chooseKeptSnapshots, type KeptSnapshots } from '../../formats/zookeeper/kept-snapshots.ts'
import type { DeletableDiskItem } from '../../plan/actions/node.ts'
import type { ZookeeperServerSettings } from '../../plan/facts/zookeeper-server.ts'

const listMemberFilesScript = readScript(import.meta, 'scripts/list-member-files.sh')
const deleteMemberFilesScript = readScript(import.meta, 'scripts/delete-member-files.sh')

/** As many as ZooKeeper's own purge keeps at least. */
export const keptMemberSnapshotCount = 3

/** The most files that one plan deletes on a member. The next one finds the rest. */
export const maxDeletableMemberFiles = 5000

const timeoutMs = 15 * 60_000

export interface MemberData {
  readonly host: Host
  readonly server: ZookeeperServerSettings
}

/** `refusal` says why nothing may be deleted on the member. */
type OldFiles = { readonly items: readonly DeletableDiskItem[] } | { readonly refusal: string }

export async function findOldMemberFiles(member: MemberData): Promise<OldFiles> {
  const files = await listMemberFiles(member)
  // ZooKeeper 3.4 writes its first snapshot late.
  if (files.length <= 1) return { items: [] }

  const { oldest, refusal } = await verifyKeptFiles(member, files)
  const items = oldest && (await listMemberFiles(member, oldest.zxid.toString(16)))
  // A gap is no trouble while nothing is old. A new member has one, where the leader has sent it the whole tree.
  if (refusal !== undefined && items?.length !== 0) return { refusal }

  return { items: items ?? [] }
}

/** Returns those of the files that still exist. */
export async function keepExistingMemberFiles(
  member: MemberData,
  files: readonly DeletableDiskItem[],
): Promise<readonly DeletableDiskItem[]> {
  const existingNames = new Set((await listMemberFiles(member)).map(({ name }) => name))
  return files.filter(({ name }) => existingNames.has(name))
}

/**
 * Verifies again what stays, and then deletes the planned files that are still old and unchanged.
 * @throws OperationError if nothing may be deleted by now
 */
export async function deleteOldMemberFiles(member: MemberData, planned: readonly DeletableDiskItem[]): Promise<void> {
  const files = await listMemberFiles(member)
  const kept = await verifyKeptFiles(member, files)
  if (kept.refusal !== undefined) throw new OperationError(`nothing was deleted, because ${kept.refusal}`)

  const existingNames = new Set(files.map(({ name }) => name))
  const lines = planned
    .filter(({ name }) => existingNames.has(name))
    .map(({ name, identity }) => `${name} ${identity}\n`)
  await runScriptOrThrow(member.host, 'deleting old snapshots and logs', deleteMemberFilesScript, {
    runAs: member.server,
    variables: {
      ...getDataFolderVariables(member.server),
      keptName: kept.oldest.file,
      // As it was before the snapshot was decoded.
      keptIdentity: files.find(({ name }) => name === kept.oldest.file)?.identity ?? '',
      oldestKept: kept.oldest.zxid.toString(16),
    },
    stdin: Buffer.from(lines.join('')),
    timeoutMs,
  })
}

function verifyKeptFiles({ host, server }: MemberData, files: readonly DeletableDiskItem[]): Promise<KeptSnapshots> {
  const names = files.map(({ name }) => name)
  const open = (name: string) => streamMemberDataFile(host, server, name)
  return chooseKeptSnapshots({ names, open }, keptMemberSnapshotCount)
}

/** The owner of the files can make the script print anything, so only lines of this shape count. */
const fileLinePattern = /^((?:snapshot|log)\.[0-9a-f]{1,16}(?:\.gz|\.snappy)?) ([\d-]{5,64}) (\d{1,15})$/gm

/** @param oldestKept with the zxid of a snapshot, lists only what that and later ones don't need */
async function listMemberFiles({ host, server }: MemberData, oldestKept = ''): Promise<readonly DeletableDiskItem[]> {
  const output = await runScriptOrThrow(host, "listing ZooKeeper's files", listMemberFilesScript, {
    runAs: server,
    variables: { ...getDataFolderVariables(server), oldestKept, maxItems: maxDeletableMemberFiles },
    timeoutMs,
    maxOutputBytes: 64 * 1024 * 1024,
  })
  if (!output.endsWith('end\n')) throw new OperationError("the list of ZooKeeper's files was cut short")

  return [...output.matchAll(fileLinePattern)].map(([, name = '', identity = '', bytes]) => ({
    name,
    identity,
    bytes: Number(bytes),
  }))
}
