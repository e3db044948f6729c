// Plays good and bad releases: `node test/simulation/releases/main.ts SEED|FIRST-LAST`.
import { playSeeds } from '../upgrades/play-seeds.ts'

await playSeeds('test/simulation/releases/main.ts', () => import('./simulate.ts'))
