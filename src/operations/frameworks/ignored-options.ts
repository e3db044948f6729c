// Finds the options that a package version doesn't have. Cosmos silently ignores them.
import { withoutLineBreaks } from '../../base/line-breaks.ts'
import { isObject } from '../../base/same-json.ts'

/**
 * Returns the names of the options that the package's schema doesn't have, such as `storage.host-volume`, never their
 * values. `schema` is the package's `config`, a JSON Schema.
 */
export function findIgnoredOptions(options: unknown, schema: unknown, prefix = ''): readonly string[] {
  if (!isObject(options) || !isObject(schema) || !isObject(schema.properties)) return []
  const { properties } = schema
  // Report no unknown names if the schema section accepts arbitrary ones, or defines more options conditionally.
  const isOpen =
    isObject(schema.additionalProperties) ||
    ['patternProperties', 'dependencies', 'oneOf', 'anyOf', 'allOf'].some(keyword => keyword in schema)
  return Object.entries(options).flatMap(([name, value]) => {
    if (Object.hasOwn(properties, name)) return findIgnoredOptions(value, properties[name], `${prefix}${name}.`)
    return isOpen ? [] : [withoutLineBreaks(prefix + name)]
  })
}
