// Turns what dcosctl sends to a node back into the script of its source, by which simulated hosts know it.
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { repository } from '../lab/paths.ts'

export interface ReceivedScript {
  /** The name under which the source exports it. */
  readonly name: string | undefined
  readonly script: string
  readonly variables: Readonly<Record<string, string>>
  readonly args: readonly string[]
}

const quotedWord = String.raw`'[^']*'(?:\\''[^']*')*`
const unquote = (word: string): string => word.slice(1, -1).replaceAll(String.raw`'\''`, "'")

/** The names of all texts that these folders export. */
const names = new Map<string, string>()
for (const file of globSync(join(repository, 'src/{clients/ssh,cluster,health}/**/*.ts')))
  for (const [name, script] of Object.entries(await import(file)))
    if (typeof script === 'string') names.set(script, name)

/** Undoes `withVariables` and `wrapScriptAsUser`. Variables that are part of an exported script stay in it. */
function splitVariables(
  script: string,
  variables: Record<string, string> = {},
): Pick<ReceivedScript, 'script' | 'variables'> {
  const [line, name = '', word = ''] = new RegExp(`^(\\w+)=(${quotedWord})\n`).exec(script) ?? []
  if (line && !names.has(script))
    return splitVariables(script.slice(line.length), { ...variables, [name]: unquote(word) })
  return 'script' in variables && 'logRoot' in variables ? splitVariables(variables.script) : { script, variables }
}

/** Undoes `buildScriptPayload`. */
export function parseScriptBody(body: string): ReceivedScript {
  const [, words = '', sent = ''] = new RegExp(`^set -- ((?:${quotedWord} ?)*)\n(.*)\n$`, 's').exec(body) ?? []
  const { script, variables } = splitVariables(sent.replace(/^exec <\/dev\/null; /, ''))
  return {
    name: names.get(script),
    script,
    variables,
    args: (words.match(new RegExp(quotedWord, 'g')) ?? []).map(unquote),
  }
}
