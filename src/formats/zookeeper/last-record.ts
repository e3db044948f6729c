// Finds the last transaction in a log.
import { decodeTransactionLog } from './transaction-log.ts'

/**
 * Returns the zxid of the log's last record, or undefined if it has none. Like ZooKeeper, it stops at a damaged record.
 */
export async function findLastZxidInLog(bytes: AsyncIterable<Uint8Array>): Promise<bigint | undefined> {
  let lastZxid: bigint | undefined
  for await (const part of decodeTransactionLog(bytes)) {
    if (part.kind === 'records') lastZxid = part.records.at(-1)?.transaction.zxid ?? lastZxid
  }
  return lastZxid
}
