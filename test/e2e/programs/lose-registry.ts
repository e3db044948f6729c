// Runs on a stopped master of the lab: takes the newest value out of a replicated log, as a disk does that lost some writes.
// Usage: lose-registry.ts FOLDER
import { ClassicLevel } from 'classic-level'
import { decodeRecord } from '../../lab/services/log-records.ts'

const [folder] = process.argv.slice(2)
if (!folder) throw new Error('usage: lose-registry.ts FOLDER')

const level = new ClassicLevel<string, Buffer>(folder, { keyEncoding: 'utf8', valueEncoding: 'buffer' })
await level.open()
let newest: string | undefined
for await (const [key, value] of level.iterator()) {
  const found = decodeRecord(value)
  if ('action' in found && found.action.body?.type === 'APPEND') newest = key
}
if (newest === undefined) throw new Error(`there is no value in ${folder}`)
await level.del(newest, { sync: true })
await level.close()
