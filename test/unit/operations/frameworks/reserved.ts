// What a scheduler of the DC/OS SDK reserves on an agent, as `/slaves` of Mesos lists it.
import type { JsonObject } from '../../../lab/services/json.ts'

/** One CPU, 512 MiB of memory, and 1 GiB of disk for each volume. */
export function reservedFor(role: string, volumes: readonly string[] = []): readonly JsonObject[] {
  const by = { principal: 'dcos_marathon' }
  const of = (name: string, value: number): JsonObject => ({
    name,
    type: 'SCALAR',
    scalar: { value },
    role,
    reservation: by,
    reservations: [{ type: 'DYNAMIC', role, ...by }],
  })
  return [
    of('cpus', 1),
    of('mem', 512),
    ...volumes.map(id => ({
      ...of('disk', 1024),
      disk: { persistence: { id, ...by }, volume: { mode: 'RW', container_path: 'data' } },
    })),
  ]
}
