// The type of a DC/OS check's implementation.
import type { Checker } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import type { World } from '../context/world.ts'

export type Ask<K extends Check['ask']> = Checker<Extract<Check, { ask: K }>, World>
