// The schema of all actions that a plan can contain. Each topic has its file in actions/.

import { z } from 'zod'
import { appActionSchemas } from './actions/app.ts'
import { backupActionSchemas } from './actions/backup.ts'
import type { ActionTraits } from './actions/declare.ts'
import { maintenanceActionSchemas } from './actions/maintenance.ts'
import { memberActionSchemas } from './actions/member.ts'
import { membershipActionSchemas } from './actions/membership.ts'
import { nodeActionSchemas } from './actions/node.ts'
import { recoveryActionSchemas } from './actions/recovery.ts'
import { restoreActionSchemas } from './actions/restore.ts'
import { upgradeActionSchemas } from './actions/upgrade.ts'
import type { Immutable } from './types.ts'

export const actionSchema = z.discriminatedUnion('type', [
  ...memberActionSchemas,
  ...membershipActionSchemas,
  ...maintenanceActionSchemas,
  ...backupActionSchemas,
  ...upgradeActionSchemas,
  ...nodeActionSchemas,
  ...appActionSchemas,
  ...restoreActionSchemas,
  ...recoveryActionSchemas,
])
export type Action = Immutable<z.infer<typeof actionSchema>>
export type ActionOf<D extends Action['type']> = Extract<Action, { type: D }>

export type ZookeeperImageAction = ActionOf<'stage-zookeeper-image' | 'stage-kept-zookeeper'>

const traitsByName: ReadonlyMap<string, ActionTraits<never>> = new Map(
  actionSchema.options.map(({ shape, traits }) => [shape.type.value, traits]),
)

export const getActionTraits = (name: string): ActionTraits<Action> => traitsByName.get(name) ?? {}

export const describeAction = (action: Action, isVerbose: boolean): readonly string[] =>
  (getActionTraits(action.type).describe?.(action) ?? []).flatMap(line =>
    typeof line === 'string' ? line : isVerbose ? line.verboseText : [],
  )
