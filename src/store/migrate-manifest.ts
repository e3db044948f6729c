// Gives the JSON of an older manifest today's shape. Its stored bytes, which are signed and copied, stay as they are.
import { isObject } from '../base/same-json.ts'
import { parseSuggestionText } from '../plan/migrate/suggestion.ts'

/** Anything that is not a manifest is left for the schema to refuse. */
export function migrateManifest(json: unknown): unknown {
  if (!isObject(json) || !Array.isArray(json.objects)) return json
  return { ...json, objects: json.objects.map(migrateWarnings) }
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
