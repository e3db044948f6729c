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
const exec = guardsIn('operations/nodes/exec.ts', 'operations/nodes/exec-input')
const input = guardsIn('operations/nodes/exec-input.ts', 'operations/nodes/exec-input')

export const definitionMutations: readonly Mutation[] = [
  prune('skipped-file', 'A file without a definition stops --prune.', 'skipped.length > 0', 'false'),
  prune('empty-group', 'A group without a file stops --prune.', 'isWithinGroup(id, group)', 'true'),
  yaml('unknown-tag', 'A value that YAML takes for a tag is an error.', '!knownTag.test(tag)', 'false'),
  exec('input-sent', 'The input of `node exec --stdin` reaches every node.', '...(stdin && { stdin }),', ''),
  input('input-named', 'Input that is not sent is a warning.', 'input.isFile() || input.isFIFO()', 'false'),
  input('input-unread', 'Without --stdin, no input is read.', 'return undefined', ''),
  input('input-folder', 'A folder is not sent as empty input.', 'input.isDirectory()', 'false'),
  input('input-limit', 'The input has a size limit.', 'maxInputMib * 1024 * 1024', 'Infinity'),
]
