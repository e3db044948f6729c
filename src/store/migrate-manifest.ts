// Gives older manifests and verification records today's shape. What is signed and copied stays as it was stored.
import { isObject } from '../base/same-json.ts'
import { addOmissionKinds } from '../plan/migrate/omissions.ts'
import { parseSuggestionText } from '../plan/migrate/suggestion.ts'

/** Anything that is not a manifest is left for the schema to refuse. */
export function migrateManifest(json: unknown): unknown {
  if (!isObject(json) || !Array.isArray(json.objects)) return json
  return { ...addOmissionKinds(json), objects: json.objects.map(migrateWarnings) }
}

/** Up to 0.9.0, a warning that suggests a command was one string. */
function migrateWarnings(object: unknown): unknown {
  if (!isObject(object) || !isObject(object.content) || !Array.isArray(object.content.warnings)) return object
  const warnings = object.content.warnings.map((warning: unknown) => {
    const parsed = typeof warning === 'string' ? parseSuggestionText(warning) : undefined
    return parsed?.args ? parsed : warning
  })
  return { ...object, content: { ...object.content, warnings } }
}

/** Up to 0.9.0, the damaged objects stood only in the reason, as `NAME: FAULT: …; …`. That was cut at 2000 characters. */
export function migrateVerificationRecord(json: unknown): unknown {
  if (!isObject(json) || !isObject(json.failed) || 'objects' in json.failed) return json
  const why = `; ${json.failed.why}`
  const objects = why.match(/(?<=; )\S+\.zst(\.age)?(?=: )/g) ?? []
  const isRecognized = objects.length > 0 || why.includes('; SHA256SUMS: ') || why.includes(': surplus: ')
  return isRecognized && why.length < 2002 ? { ...json, failed: { ...json.failed, objects } } : json
}
