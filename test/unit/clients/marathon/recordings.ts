// Reads what a real Marathon 1.11 answered.
import { readFileSync } from 'node:fs'
import { z } from 'zod'
import { isJson, type Json } from '../../../../src/base/same-json.ts'
import { defaultMarathonSettings, type MarathonSettings } from '../../../../src/clients/marathon/rules/settings.ts'

export const recordedSettings: MarathonSettings = {
  ...defaultMarathonSettings,
  features: [...defaultMarathonSettings.features, 'secrets'],
}

function read<T extends z.ZodRawShape>(file: string, fields: T) {
  const line = z.object({ name: z.string(), ...fields })
  const text = readFileSync(new URL(`../../../fixtures/marathon-1.11/${file}.jsonl`, import.meta.url), 'utf8')
  return text
    .trim()
    .split('\n')
    .map(each => line.parse(JSON.parse(each)))
}

const json = z.custom<Json>(isJson)
const fields = z.record(z.string(), json)
const request = { kind: z.enum(['app', 'pod', 'group']), sent: json, status: z.number() }
const refusal = { ...request, message: z.string(), details: json.optional() }

export const accepted = read('accepted', { ...request, shown: z.object({ id: z.string() }).catchall(json) })
export const refused = read('refused', refusal)
export const refusedWithoutSecrets = read('refused-without-secrets', refusal)
export const afterFailover = read('after-failover', { before: fields, after: fields })
export const byPut = read('put-differs-from-post', {
  sent: fields,
  put: z.number(),
  fields: z.array(z.string()).default([]),
  byPut: fields.default({}),
})
export const behaviour = read('behaviour', {
  steps: z.array(
    z.object({
      request: z.tuple([z.string(), z.string()], json).optional(),
      status: z.number().optional(),
      answer: json.optional(),
    }),
  ),
})
