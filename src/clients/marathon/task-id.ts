// Derives from a task's id which app or pod it belongs to.

export interface AppInstanceId {
  readonly app: string
  /** The instance id, which all containers of a pod instance share. */
  readonly instanceId: string
}

/**
 * `shop_web.instance-UUID._app.1`, `shop_pod.instance-UUID.nginx`, and before Marathon 1.5 `shop_web.UUID`
 * (mesosphere/marathon core/task/Task.scala). Ids of apps have no `_`, so that it can stand for the slash.
 */
const pattern = /^(.+?)\.((?:instance-|marathon-)?[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?:[._].*)?$/

/** Returns the app and instance in a task id, or undefined if Marathon did not start the task. */
export function parseMarathonTaskId(taskId: string): AppInstanceId | undefined {
  const [, underscoredAppId, instanceId] = pattern.exec(taskId) ?? []
  return underscoredAppId && instanceId ? { app: `/${underscoredAppId.replaceAll('_', '/')}`, instanceId } : undefined
}
