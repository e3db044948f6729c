// Reads Marathon's groups with all apps and pods, live or from a backup, and changes them.

import { z } from 'zod'
import { isJson, type Json } from '../../base/same-json.ts'
import { appId } from '../../plan/values.ts'
import { askBigJson, readJson, type Service } from '../http/service.ts'
import { beginDeployment } from './begin-deployment.ts'
import type { GroupSettings } from './rules/settings.ts'

const everything = 'embed=group.groups&embed=group.apps&embed=group.pods'
export const groupsPath = `/v2/groups?${everything}`

/**
 * The schema of an app or pod. Unknown fields are kept. The id is validated because it becomes a request path and a
 * file name.
 */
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

const pathOf = (id: string): string => `/v2/groups${encodeURI(id)}`

/** Returns a group, or undefined if it does not exist. @throws UnexpectedAnswer */
export async function currentGroup(
  marathon: Service,
  id: string,
  how: 'whole' | 'without apps',
): Promise<Group | undefined> {
  const path = `${pathOf(id)}?${how === 'whole' ? everything : 'embed=group.groups'}`
  const answer = await marathon.ask({ path, big: true })
  return answer.status === 404 ? undefined : readJson(marathon, path, answer, group)
}

/**
 * Creates or updates a group. Marathon keeps its apps and subgroups, but resets an omitted `enforceRole`.
 * @throws UnexpectedAnswer
 */
export const setGroup = (marathon: Service, settings: GroupSettings): Promise<string> =>
  beginDeployment(marathon, 'PUT', pathOf(settings.id), settings)

/** Deletes a group with everything in it. @throws UnexpectedAnswer */
export const deleteGroup = (marathon: Service, id: string): Promise<string> =>
  beginDeployment(marathon, 'DELETE', `${pathOf(id)}?force=false`)
