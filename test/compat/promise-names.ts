// Makes the names in today's manual the promise for later releases.
import { writeFileSync } from 'node:fs'
import { Document, visit } from 'yaml'
import { listDocumentedNames, promisedNamesPath } from './documented-names.ts'

const document = new Document(await listDocumentedNames())
document.commentBefore =
  ' Written at each release by promise-names.ts. Delete a name only with a step in the changelog.'
visit(document, { Seq: (_, list) => void Object.assign(list, { flow: list.items.length < 100 }) })
writeFileSync(promisedNamesPath, document.toString({ lineWidth: 0, flowCollectionPadding: false }))
