// Reads Marathon's groups with all apps and pods, live or from a backup.
import { z } from 'zod'
import { isJson, type Json } from '../base/same-json.ts'
import { askBigJson, type Service } from '../http/service.ts'
import { appId } from '../plan/values.ts'

export const groupsPath = '/v2/groups?embed=group.groups&embed=group.apps&embed=group.pods'

/** Keeps unknown fields. The id becomes the path of a request, and the name of a file. */
export const definition = z.record(z.string(), z.custom<Json>(isJson, 'is not JSON')).and(z.object({ id: appId }))
export type Definition = z.output<typeof definition>

export interface Group {
  readonly id: string
  readonly apps: readonly Definition[]
  /**
   * `/v2/groups` returns a pod's status, with the definition as `spec` (mesosphere/marathon
   * docs/docs/rest-api, GroupInfo).
   */
  readonly pods: readonly { readonly spec: Definition }[]
  readonly groups: readonly Group[]
  readonly dependencies: readonly string[]
  readonly enforceRole: boolean
}

export const group: z.ZodType<Group> = z.object({
  id: appId,
  apps: z.array(definition).default([]),
  pods: z.array(z.object({ spec: definition })).default([]),
  get groups() {
    return z.array(group).default([])
  },
  dependencies: z.array(z.string()).default([]),
  enforceRole: z.boolean().default(false),
})

export const rootGroup = (marathon: Service): Promise<Group> => askBigJson(marathon, groupsPath, group)
