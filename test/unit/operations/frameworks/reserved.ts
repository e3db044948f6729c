// What schedulers reserve on an agent, as `/slaves` of Mesos lists it.
import type { JsonObject } from '../../../lab/services/json.ts'
import type { SdkService, Tree } from '../restore/volumes/recorded.ts'

/** One CPU, 512 MiB of memory, and 1 GiB of disk for each volume. */
export function reservedFor(
  role: string,
  volumes: readonly string[] = [],
  labelsOf?: (name: string) => Record<string, string>,
): readonly JsonObject[] {
  const principal = 'dcos_marathon'
  const of = (name: string, value: number): JsonObject => {
    const labels = Object.entries(labelsOf?.(name) ?? {}).map(([key, text]) => ({ key, value: text }))
    const by = { principal, ...(labelsOf && { labels: { labels } }) }
    return {
      name,
      type: 'SCALAR',
      scalar: { value },
      role,
      reservation: by,
      reservations: [{ type: 'DYNAMIC', role, ...by }],
    }
  }
  return [
    of('cpus', 1),
    of('mem', 512),
    ...volumes.map(id => ({
      ...of('disk', 1024),
      disk: { persistence: { id, principal }, volume: { mode: 'RW', container_path: 'data' } },
    })),
  ]
}

/** The CPU and the volume of a task of `sdkTree`, with the labels of dcos-commons ResourceBuilder. */
export const reservedBySdk = ({ role, frameworkId, isLabelled }: SdkService, id: string): readonly JsonObject[] =>
  reservedFor(role, [`volume-${id}`], name => ({
    resource_id: name === 'disk' ? `resource-${id}` : `resource-${name}-${id}`,
    ...(isLabelled && { framework_id: frameworkId }),
  })).filter(({ name }) => name !== 'mem')

/** Adds the missing parents, each before its children. */
export function parentsFirst(tree: Tree): readonly (readonly [string, Buffer])[] {
  const paths = Object.keys(tree).flatMap(path =>
    path.split('/').map((_, at, names) => names.slice(0, at + 1).join('/')),
  )
  return [...new Set(paths)].filter(Boolean).map(path => [path, tree[path] ?? Buffer.alloc(0)])
}
