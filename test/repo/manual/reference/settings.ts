// The page of settings, from the schema of the cluster file.
import { clusterFileJsonSchema } from '../../../unit/cluster/config/cluster-file-schema.ts'
import { code, formatPage, formatTable } from './markdown.ts'

interface Schema {
  readonly description?: string
  readonly default?: unknown
  readonly properties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema | boolean
  readonly items?: Schema
  readonly anyOf?: readonly Schema[]
  readonly oneOf?: readonly Schema[]
}

const keysOfSecrets = ['env', 'file', 'command']
const mapsOfStores = ['copies', 'restoreFrom']

export function formatSettingsPage(): string {
  const { properties = {} }: Schema = clusterFileJsonSchema()
  return formatPage(
    'Settings',
    'These are the keys of the cluster file. See also [an example](cluster-file.md#an-example-with-every-key), and how to name [a secret](cluster-file.md#secrets). Write durations as `30s`, `5m`, `2h` or `7d`.',
    ...Object.entries(properties).flatMap(([key, schema]) => {
      const blocks = [`## ${key}`, schema.description ?? '']
      if (mapsOfStores.includes(key)) return [...blocks, 'Each is written like [store](#store).']
      const rows = listKeys(schema, '')
      return rows.length > 0 ? [...blocks, formatTable(['key', 'meaning', 'default'], rows)] : blocks
    }),
  )
}

function listKeys(schema: Schema, prefix: string): readonly (readonly string[])[] {
  const { properties = {}, items, additionalProperties, anyOf = [], oneOf = [] } = schema
  const own = Object.entries(properties)
    .filter(([key]) => !keysOfSecrets.includes(key))
    .flatMap(([key, child]) => [
      [code(prefix + key), child.description ?? '', formatDefault(child.default)],
      ...listKeys(child, `${prefix}${key}.`),
    ])
  const nested = [items, additionalProperties, ...anyOf, ...oneOf].filter(child => typeof child === 'object')
  return [...own, ...nested.flatMap(child => listKeys(child, prefix))]
}

function formatDefault(value: unknown): string {
  if (Array.isArray(value)) return value.length > 0 ? code(`[${value.join(', ')}]`) : ''
  return value === undefined || value === '' || typeof value === 'object' ? '' : code(String(value))
}
