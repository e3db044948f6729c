// The manifest's description of each object's content, by kind. Numbers beyond 2^53 are hex strings.
import { z } from 'zod'
import type { Json } from '../base/same-json.ts'
import { objectKinds } from '../plan/backup-objects.ts'

const known: ReadonlySet<unknown> = new Set(objectKinds.map(({ kind }) => kind))

export type ContentFields = Readonly<Record<string, Json>>
const facts = z.record(z.string(), z.json())

/** Content of a kind from a newer version. It is kept exactly as written, because the manifest's digest covers it. */
const unknown = z.codec(
  facts.refine(({ kind }) => !known.has(kind), 'lacks a field of its kind'),
  z.object({ kind: z.literal('unknown'), written: facts }),
  { decode: written => ({ kind: 'unknown' as const, written }), encode: ({ written }) => written },
)

export const content = z.union([...objectKinds.map(({ content }) => content), unknown])

export type Content = z.output<typeof content>
export type ContentOf<K extends string> = Extract<Content, { readonly kind: K }>
