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
    tests: [`test/unit/${test}.test.ts`],
  })

const prune = guardsIn('operations/apps/prune-risks.ts', 'operations/apps/prune-guards')
const yaml = guardsIn('formats/located-text.ts', 'formats/located-text')

export const definitionMutations: readonly Mutation[] = [
  prune('skipped-file', 'A file without a definition stops --prune.', 'skipped.length > 0', 'false'),
  prune('empty-group', 'A group without a file stops --prune.', 'isWithinGroup(id, group)', 'true'),
  yaml('unknown-tag', 'A value that YAML takes for a tag is an error.', '!knownTag.test(tag)', 'false'),
]
