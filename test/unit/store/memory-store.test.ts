// The simulated store of the histories is no kinder than the real ones.
import { memoryStore } from '../../simulation/backups/memory-store.ts'
import { keepsThePromisesOfAStore } from './conformance.ts'

keepsThePromisesOfAStore('the simulated store in memory', async () => memoryStore('/memory'), { isShared: false })
