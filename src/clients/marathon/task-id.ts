// Which app or pod a task belongs to, by its id.

export interface InstanceOfApp {
  readonly app: string
  /** All containers of a pod's instance share it. */
  readonly instance: string
}

/**
 * `shop_web.instance-UUID._app.1`, `shop_pod.instance-UUID.nginx`, and before Marathon 1.5 `shop_web.UUID`
 * (mesosphere/marathon core/task/Task.scala). Ids of apps have no `_`, so that it can stand for the slash.
 */
const pattern = /^(.+?)\.((?:instance-|marathon-)?[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?:[._].*)?$/

/** Undefined for a task that Marathon did not start. */
export function instanceOfTask(id: string): InstanceOfApp | undefined {
  const [, app, instance] = pattern.exec(id) ?? []
  return app && instance ? { app: `/${app.replaceAll('_', '/')}`, instance } : undefined
}
