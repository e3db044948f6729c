// The manifest's description of each object's content, by kind. Numbers beyond 2^53 are hex strings.
import { z } from 'zod'
import type { Json } from '../base/same-json.ts'
import { backupObjectKinds } from '../plan/backup-objects.ts'

const known: ReadonlySet<unknown> = new Set(backupObjectKinds.map(({ kind }) => kind))

export type ObjectContentFields = Readonly<Record<string, Json>>
const factsSchema = z.record(z.string(), z.json())

/** Content of a kind from a newer version. It is kept as written, for `backup show`. */
const unknownContentSchema = z.codec(
  factsSchema.refine(({ kind }) => !known.has(kind), 'lacks a field of its kind'),
  z.object({ kind: z.literal('unknown'), written: factsSchema }),
  { decode: rawContent => ({ kind: 'unknown' as const, written: rawContent }), encode: ({ written }) => written },
)

const [firstKind, ...otherKinds] = backupObjectKinds

/** Picks the schema by its kind. A plain union would try each one, for every object of every listed backup. */
const knownContentSchema = z.discriminatedUnion('kind', [
  firstKind.content,
  ...otherKinds.map(({ content }) => content),
])

export const objectContentSchema = z.union([knownContentSchema, unknownContentSchema])

export type ObjectContent = z.output<typeof objectContentSchema>
export type ObjectContentOfKind<K extends string> = Extract<ObjectContent, { readonly kind: K }>
