// The type of the code that carries out one kind of step.
import type { EngineActionHandler } from '../../engine/ports.ts'
import type { Action, ActionOf } from '../../plan/actions.ts'
import type { ClusterContext } from './cluster-context.ts'

export type ActionHandler<D extends Action['do']> = EngineActionHandler<ActionOf<D>, ClusterContext>
