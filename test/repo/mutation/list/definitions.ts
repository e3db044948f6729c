// Guards that use or name all input, and that keep the text of definitions to themselves.
import type { Mutation } from '../mutation.ts'

const guardsIn =
  (file: string, test: string) =>
  (name: string, rule: string, find: string, replace: string): Mutation => ({
    name: `definitions/${name}`,
    rule,
    file: `src/${file}`,
    find,
    replace,
    tests: [`test/${test}.test.ts`],
  })

const prune = guardsIn('operations/apps/prune-risks.ts', 'unit/operations/apps/prune-guards')
const yaml = guardsIn('formats/located-text.ts', 'unit/formats/located-text')
const [cut, support, status, refusal] = [
  guardsIn('base/text/cut-definitions.ts', 'security/definitions'),
  guardsIn('health/support/collect.ts', 'security/definitions'),
  guardsIn('health/causes/collect-evidence.ts', 'security/definitions'),
  guardsIn('clients/http/refusal.ts', 'security/definitions'),
]

export const definitionMutations: readonly Mutation[] = [
  prune('skipped-file', 'A file without a definition stops --prune.', 'skipped.length > 0', 'false'),
  prune('empty-group', 'A group without a file stops --prune.', 'isWithinGroup(id, group)', 'true'),
  yaml('unknown-tag', 'A value that YAML takes for a tag is an error.', '!knownTag.test(tag)', 'false'),
  cut('further-lines', 'The further lines of a definition are cut.', 'isCutting = true', ''),
  cut('unknown-form', "A scheduler's record keeps only its first line.", 'beginsRecord && scheduler', 'false'),
  support('archive', 'The archive has no definitions.', 'return cutDefinitions(', 'return String('),
  support('log-tail', 'A log may begin within a definition.', 'Buffer.byteLength(log) >= maxLogBytes', 'false'),
  support('log-period', 'A period may begin within a definition.', 'beginsAtOnce ||', ''),
  status('status', '`status` quotes no definition.', 'cutDefinitions(textToRedact)', 'textToRedact'),
  refusal('refusal', 'A refusal quotes no definition.', 'cutDefinitions(reason)', 'reason'),
  refusal('refusal-json', 'A refusal quotes no JSON.', "'***'", "'$&'"),
  yaml('yaml-quote', 'A syntax error quotes no value.', 'message.replace(', 'String(message, '),
  yaml('yaml-tag-quote', 'A syntax error quotes no tag.', 'TAG_RESOLVE_FAILED: tagMessage,', ''),
  yaml('yaml-warning', 'The parser prints no values.', "logLevel: 'error'", "logLevel: 'warn'"),
]
