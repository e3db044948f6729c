// Plays rollouts on a busy cluster: `node test/simulation/busy/main.ts SEED|FIRST-LAST`.
import { playSeeds } from '../upgrades/play-seeds.ts'

await playSeeds('test/simulation/busy/main.ts', () => import('./simulate.ts'))
