// The type of the code that carries out one kind of step.
import type { Performer } from '../../engine/ports.ts'
import type { Action, ActionOf } from '../../plan/actions.ts'
import type { World } from './world.ts'

export type Does<D extends Action['do']> = Performer<ActionOf<D>, World>
