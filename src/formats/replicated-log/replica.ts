// Reads the Paxos state and the variables of one replica.

import { type LevelDbContents, type LevelDbFiles, readLevelDb } from '../leveldb/directory.ts'
import { type FilePosition, ReplicatedLogDamageError } from './damage.ts'
import { ProtobufMessage } from './protobuf.ts'
import { type PaxosActionRecord, type ReplicaStatus, readReplicaRecord, readVariableOperation } from './records.ts'

/** A replica that lacks more positions than this is reported as damaged instead of listing them. */
const maxHoles = 100_000

export interface LogVariable {
  /** A version id that changes with every write. */
  readonly uuid: string
  readonly value: Uint8Array
  readonly position: number
}

/**
 * Parses the value of a replicated log variable as a protobuf message.
 * @throws ReplicatedLogDamageError
 */
export const decodeVariableMessage = ({ value, position }: LogVariable, variableName: string): ProtobufMessage =>
  new ProtobufMessage(value, variableName, { file: `${variableName} at position ${position}`, offset: 0 })

export interface Replica {
  readonly status: ReplicaStatus
  /** The first and last position. Both are 0 in a log that was never written. */
  readonly begin: number
  readonly end: number
  /** Positions from begin to end that this replica lacks. */
  readonly holes: readonly number[]
  /** Positions with a promise or a value that is not known to be chosen. */
  readonly unlearned: readonly number[]
  readonly variables: ReadonlyMap<string, LogVariable>
  readonly tornTails: readonly FilePosition[]
}

/** Reads a replica, and checks every checksum, record and learned append. @throws ReplicatedLogDamageError */
export function readReplica(files: LevelDbFiles): Replica {
  return replicaOf(readLevelDb(files))
}

function replicaOf({ values, tornTails }: LevelDbContents): Replica {
  const records = [...values].map(([recordKey, storedValue]) => readReplicaRecord(recordKey, storedValue))
  const metadata = records.find(record => record.kind === 'metadata')
  if (!metadata)
    throw new ReplicatedLogDamageError(
      { file: 'CURRENT' },
      'leads to a database without the metadata record of a replicated log',
    )
  const actions = records.filter(record => record.kind === 'action')

  const begin = actions.reduce((maxPosition, action) => Math.max(maxPosition, truncatesTo(action)), 0)
  const lastPosition = actions.reduce((maxPosition, action) => Math.max(maxPosition, action.position), 0)
  return {
    status: metadata.status,
    begin,
    end: lastPosition,
    holes: holesIn(actions, begin, lastPosition),
    unlearned: actions.filter(action => !action.isLearned && action.position >= begin).map(action => action.position),
    variables: fold(actions.filter(action => action.isLearned && action.position >= begin)),
    tornTails,
  }
}

/**
 * The first position that remains after this action (apache/mesos src/log/leveldb.cpp, restore).
 */
function truncatesTo({ isLearned, position, deed }: PaxosActionRecord): number {
  if (!isLearned) return 0
  if (deed?.type === 'TRUNCATE') return deed.firstKeptPosition
  return deed?.type === 'NOP' && deed.isTombstone ? position + 1 : 0
}

function holesIn(actions: readonly PaxosActionRecord[], firstPosition: number, lastPosition: number): number[] {
  const missingPositions: number[] = []
  let nextPosition = firstPosition
  const advanceTo = (targetPosition: number, filePosition: { readonly file: string; readonly offset?: number }) => {
    if (missingPositions.length + targetPosition - nextPosition > maxHoles) {
      throw new ReplicatedLogDamageError(
        filePosition,
        `more than ${maxHoles} positions are unknown before position ${targetPosition}`,
      )
    }
    for (; nextPosition < targetPosition; nextPosition++) missingPositions.push(nextPosition)
  }
  for (const { position, location } of actions) {
    if (position < firstPosition) continue
    advanceTo(position, location)
    nextPosition = position + 1
  }
  advanceTo(lastPosition + 1, actions.at(-1)?.location ?? { file: 'CURRENT' })
  return missingPositions
}

function fold(learnedActions: readonly PaxosActionRecord[]): Map<string, LogVariable> {
  const variableByName = new Map<string, LogVariable>()
  for (const { position, deed, location } of learnedActions) {
    if (deed?.type !== 'APPEND') continue
    const operation = readVariableOperation(deed.bytes, `append at position ${position}`, location)
    if (operation.type === 'EXPUNGE') variableByName.delete(operation.variableName)
    else variableByName.set(operation.variableName, { uuid: operation.uuid, value: operation.value, position })
  }
  return variableByName
}
