// Plays upgrades amid faults: `node test/simulation/upgrades/main.ts SEED|FIRST-LAST`.
import { playSeeds } from './play-seeds.ts'

await playSeeds('test/simulation/upgrades/main.ts', () => import('./simulation.ts'))
