// Finds the last transaction in a log.
import { decodeTransactionLog } from './transaction-log.ts'

/**
 * Returns the zxid of the log's last record, or undefined if it has none. Like ZooKeeper, it stops at a damaged record.
 */
export async function findLastZxidInLog(logChunks: AsyncIterable<Uint8Array>): Promise<bigint | undefined> {
  let lastZxid: bigint | undefined
  for await (const recordBatchOrEnd of decodeTransactionLog(logChunks)) {
    if (recordBatchOrEnd.kind === 'records') lastZxid = recordBatchOrEnd.records.at(-1)?.transaction.zxid ?? lastZxid
  }
  return lastZxid
}
