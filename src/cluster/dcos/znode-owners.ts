// Names znodes of DC/OS by the services that they describe. Pure.

import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import { toAppId } from './volumes.ts'

function nameZnode(path: string): string {
  const [, category, id = ''] = /^\/marathon\/state\/(apps|pods|instance)\/[^/]+\/([^/]+)/.exec(path) ?? []
  const app = category && toAppId(category === 'instance' ? id.replace(/\.[^.]*$/, '') : id)
  if (app) return `of ${app}`
  if (path.startsWith('/marathon/state/')) return 'of Marathon'
  const [, service] = /^\/dcos-service-([^/]+)\//.exec(path) ?? []
  return service ? `of ${service.replaceAll('__', '/')}` : path
}

/** Returns `of /shop/web` for all znodes of that app, and likewise for SDK services. Other paths stay as they are. */
export function nameZnodesByOwner(paths: readonly string[]): readonly string[] {
  const names = [...new Set(paths.map(nameZnode))]
  const isPath = (name: string) => name.startsWith('/')
  return [...names.filter(name => !isPath(name)).toSorted(compareNamesNaturally), ...names.filter(isPath)]
}
