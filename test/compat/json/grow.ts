// `npm run json-schema`: adds new fields to schema.yaml. It never takes one away.
import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { stringify } from 'yaml'
import { missingIn, readSchema, schemaLines, schemaPath } from './schema.ts'
import { schemaOfCode } from './schema-of-code.ts'

const now = schemaOfCode(resolve(import.meta.dirname, '../../..'))
const gone = missingIn(now, readSchema())
if (gone.length > 0) {
  console.error(['Programs read these. Print them beside their new names:', ...gone].join('\n  '))
  process.exit(1)
}
const head = '# All JSON for programs. `npm run json-schema` adds to it; nothing that was released is ever removed.\n'
writeFileSync(schemaPath, head + stringify(schemaLines(now), { sortMapEntries: true, lineWidth: 120 }))
