// The control host's memory with a million znodes on one server.
import { measureLargeTree } from './large-tree.ts'

await measureLargeTree('million-znodes', { znodes: 1_000_000, servers: 1, places: ['logs'], maxMb: 600 })
