// Plays seeds: `node test/simulation/releases/main.ts 1-1000` lists those that fail, and a single seed prints all that happens in it.
import { writeSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { installVirtualDisk } from '../upgrades/virtual-disk.ts'
import { installVirtualTime } from '../upgrades/virtual-time.ts'

const [, first, last] = /^(\d+)(?:-(\d+))?$/.exec(process.argv[2] ?? '') ?? []
if (first === undefined) throw new Error('usage: node test/simulation/releases/main.ts SEED|FIRST-LAST')

const standIns = [
  {
    importer: /\/src\/(runs\/start|runs\/resume|runs\/relock|health\/status-parts)\.ts$/,
    module: /\/lock\/(acquire|zookeeper-and-disks|lock-holder|session)\.ts$/,
    file: '../upgrades/fake-lock.ts',
  },
  { importer: /\/src\/engine\/journal-file\.ts$/, module: /\/journal\.ts$/, file: '../upgrades/cached-journal.ts' },
]
registerHooks({
  resolve(specifier, context, next) {
    const found = standIns.find(
      ({ importer, module }) => importer.test(context.parentURL ?? '') && module.test(specifier),
    )
    return next(found ? new URL(found.file, import.meta.url).href : specifier, context)
  },
})
const { simulate } = await import('./simulate.ts')
installVirtualTime()
installVirtualDisk()

// Thousands of expected errors are thrown.
if (last !== undefined) Error.stackTraceLimit = 0

const print = (text: string) => writeSync(1, `${text}\n`)
const reached = new Map<string, number>()
let failed = 0
for (let seed = Number(first); seed <= Number(last ?? first); seed++) {
  const trace = await simulate(seed)
  for (const kind of trace.reached) reached.set(kind, (reached.get(kind) ?? 0) + 1)
  if (last === undefined) for (const line of trace.lines) print(line)
  const [violation] = trace.violations
  if (!violation) continue
  failed++
  print(`FAILED ${violation.invariant}: ${violation.details}\n  replay:  node test/simulation/releases/main.ts ${seed}`)
}
if (last !== undefined) for (const kind of [...reached.keys()].sort()) print(`reached ${kind}: ${reached.get(kind)}`)
print(`${failed} of ${Number(last ?? first) - Number(first) + 1} seeds failed`)
process.exitCode = failed === 0 ? 0 : 1
