// Up to 0.9.0, plans and manifests said only in words why a backup lacks something.
import { isObject } from '../../base/same-json.ts'
import type { OmissionKind } from '../backup-objects.ts'

/** Gives each entry of `absent` its kind. */
export function addOmissionKinds<T extends Readonly<Record<string, unknown>>>(fields: T): T {
  if (!Array.isArray(fields.absent)) return fields
  const absent = fields.absent.map((omission: unknown) => {
    if (!isObject(omission) || 'kind' in omission) return omission
    const kind = inferKind(String(omission.what), String(omission.why))
    return kind ? { ...omission, kind } : omission
  })
  return { ...fields, absent }
}

function inferKind(what: string, why: string): OmissionKind | undefined {
  if (why.startsWith('this cluster has none') || what === 'bootstrap genconf/serve') return 'not-needed'
  if (why === 'the cluster file names no bootstrap host' || what === 'which znodes are containers or have a TTL')
    return 'not-asked-for'
  return what.startsWith('files of ') ? 'master-files' : undefined
}
