// The steps that the simulated Marathon shows for a deployment (mesosphere/marathon DeploymentPlan.scala).
import { addOwnAndInheritedDependencies } from '../../../src/clients/marathon/apps-in-groups.ts'
import { isWithinGroup } from '../../../src/clients/marathon/ids.ts'
import type { JsonObject } from './json.ts'
import { type App, instancesOf, onlyScaled } from './marathon-app.ts'
import type { Tree } from './marathon-store.ts'

/** Stops what is gone, makes what is new, and then restarts and scales in the order of dependencies. */
export function stepsBetween(from: Tree, to: Tree): readonly JsonObject[] {
  const action = (verb: string, { kind, id }: App) => ({
    action: `${verb}${kind === 'app' ? 'Application' : 'Pod'}`,
    [kind]: id,
  })
  const find = ({ apps }: Tree, { id }: App) => apps.find(app => app.id === id)
  const all = addOwnAndInheritedDependencies(to.apps, to.groups)
  const levelOf = ({ dependsOn }: (typeof all)[number]): number => {
    const needed = dependsOn.flatMap(other =>
      all.filter(
        ({ kind, id }) => kind === 'app' && (other.endsWith('/') ? id.startsWith(other) : isWithinGroup(id, other)),
      ),
    )
    return Math.max(0, ...needed.map(app => levelOf(app) + 1))
  }
  const change = (app: App) => {
    const before = find(from, app)
    if (before && !onlyScaled(before, app)) return [action('Restart', app)]
    return before && instancesOf(before) === instancesOf(app) ? [] : [action('Scale', app)]
  }
  return [
    from.apps.filter(app => !find(to, app)).map(app => action('Stop', app)),
    to.apps.filter(app => !find(from, app)).map(app => action('Start', app)),
    ...[...Map.groupBy(all, levelOf)].toSorted(([a], [b]) => a - b).map(([, apps]) => apps.flatMap(change)),
  ].flatMap(actions => (actions.length > 0 ? [{ actions }] : []))
}
