// The program that is killed: one run from its start to its end. Arguments: ZooKeeper's port, the lock of the run, and what a failure leads to.
import { startRun } from '../../../../src/runs/start.ts'
import { planFor, worldAt } from './world.ts'

const [port, lock, onFailure] = process.argv.slice(2)
const ctx = worldAt(Number(port))
const plan = planFor(ctx, {
  lock: lock === 'reading' ? 'reading' : 'changing',
  onFailure: onFailure === 'pause' ? 'pause' : 'end',
})
await startRun(ctx, plan, { quiet: true })
process.exit(0)
