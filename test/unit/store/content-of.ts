// What a manifest says of an object of this kind, for tests that only need one.
import { type ObjectContent, objectContentSchema } from '../../../src/store/content.ts'

const everyField = {
  from: 'm1',
  serverVersion: '3.4.14',
  exactAt: '0x1',
  fuzzEnd: '0x1',
  znodesInSnapshot: 1,
  znodes: 1,
  claim: 'exact',
  logs: {},
  files: 1,
  agents: 0,
  apps: 0,
}

export const contentOf = (kind: string, fields: object = {}): ObjectContent =>
  objectContentSchema.parse({
    ...everyField,
    ...(kind.endsWith('-info') || kind === 'mesos-state' ? { version: '1.11.0' } : {}),
    kind,
    ...fields,
  })
