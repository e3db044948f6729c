// Reads the answer of etcd's v2 API to a recursive GET. Its keys are a store of their own, which a snapshot lacks.
import { z } from 'zod'

const nodeSchema = z.object({
  /** The root has none. In a URL, a part of dots would lead out of the keys. */
  key: z
    .string()
    .refine(keyPath => keyPath.startsWith('/') && !/\/\.\.?(\/|$)/.test(keyPath))
    .default('/'),
  value: z.string().optional(),
  ttl: z.number().optional(),
  get nodes() {
    return z.array(nodeSchema).optional()
  },
})

export interface EtcdV2Key {
  readonly key: string
  /** Undefined for an empty directory. */
  readonly value: string | undefined
}

/** Leaves out keys with a time to live: their owners renew them. Returns undefined for any other text. */
export function parseEtcdV2Keys(responseJson: string): readonly EtcdV2Key[] | undefined {
  try {
    return listKeys(z.object({ node: nodeSchema }).parse(JSON.parse(responseJson)).node)
  } catch {
    // The error may quote a value.
    return undefined
  }
}

function listKeys({ key, value, ttl, nodes = [] }: z.output<typeof nodeSchema>): readonly EtcdV2Key[] {
  if (ttl !== undefined) return []
  const descendantKeys = nodes.flatMap(listKeys)
  return descendantKeys.length > 0 || key === '/' ? descendantKeys : [{ key, value }]
}
