// Plays the rollout that its argument describes in JSON.
import { installVirtualMachine } from '../../simulation/upgrades/install.ts'

installVirtualMachine()
await import('./play-once.ts')
