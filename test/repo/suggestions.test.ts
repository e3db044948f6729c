// @module-tag slow
// Each dcosctl command that the source suggests is one that dcosctl accepts.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Config, Parser } from '@oclif/core'
import { parseAst } from 'rolldown/parseAst'
import type { ESTree } from 'rolldown/utils'
import { expect, test } from 'vitest'
import { commandsOnOneStore, splitCommand } from '../../src/base/text/suggestion.ts'

const root = join(import.meta.dirname, '../..')
const config = await Config.load({ root })

/** Stands for what a template inserts. */
const value = 'VALUE'

interface Text {
  readonly file: string
  readonly text: string
  readonly tag: string | undefined
}

function listTexts(file: string): Text[] {
  const texts: Text[] = []
  const visit = (node: ESTree.Node, tag?: string) => {
    if (node.type === 'Literal' && typeof node.value === 'string') texts.push({ file, tag, text: node.value })
    if (node.type === 'TemplateLiteral')
      texts.push({ file, tag, text: node.quasis.map(quasi => quasi.value.cooked).join(value) })
    const tagged = node.type === 'TaggedTemplateExpression' ? node : undefined
    const tagName = tagged?.tag.type === 'Identifier' ? tagged.tag.name : undefined
    for (const child of Object.values(node))
      if (typeof child === 'object' && child !== null) visit(child, child === tagged?.quasi ? tagName : undefined)
  }
  visit(parseAst(readFileSync(join(root, file), 'utf8'), { lang: 'ts' }))
  return texts
}

const texts = globSync('{src,commands,runbooks}/**/*.ts', { cwd: root }).flatMap(listTexts)

/** Returns the arguments of each dcosctl command that the text offers. */
function listCommands({ text, tag }: Text): string[][] {
  const line = tag === 'shell' ? text : (/[:?] {2}(\S.*)/.exec(text)?.[1] ?? '')
  return line.split(/ (?:&&|;|\|) /).flatMap(part => {
    const { args } = splitCommand(part.replace(/^sudo /, ''))
    return args[0] === 'dcosctl' ? [args.slice(1).map(arg => arg.replaceAll("'", ''))] : []
  })
}

/** Parses with the real flags. A value may be any argument or flag, so only what is written beside it is judged. */
async function parse(words: readonly string[]): Promise<void> {
  const length = [3, 2, 1].find(count => count <= words.length && config.findCommand(words.slice(0, count).join(':')))
  const next = words[length ?? 0]
  const isTopic = config.findTopic(words[0] ?? '') !== undefined
  if (!length && (next === value || next === '--help' || (isTopic && words[1] === value))) return
  const command = await config.findCommand(words.slice(0, length ?? 1).join(':'), { must: true }).load()
  const flags: Record<string, { readonly type: string; readonly parse: unknown }> = {
    ...command.baseFlags,
    ...command.flags,
    help: { type: 'boolean', parse: async () => true },
  }
  const rest = words.slice(length)
  const isOpen = (word: string | undefined) => word?.includes(value) || /^[A-Z]+$|^…$|\|/.test(word ?? '')
  const isComplete = !words.slice(length).some(word => word === value || word === '--help')
  const takesValue = (word: string | undefined) => flags[word?.slice(2) ?? '']?.type === 'option'
  const given = rest.filter((word, at) => ![value, '…'].includes(word) || takesValue(rest[at - 1]))
  const loosened = Object.entries(flags).map(([name, flag]) => [
    name,
    {
      ...flag,
      ...(!isComplete && { required: false, dependsOn: [] }),
      ...(isOpen(given[given.indexOf(`--${name}`) + 1]) && { options: undefined, parse: async (text: string) => text }),
    },
  ])
  const hasOpenArgs = !isComplete && Object.keys(command.args ?? {}).length > 0
  const { argv } = await Parser.parse(given, {
    flags: Object.fromEntries(loosened),
    ...(hasOpenArgs ? { strict: false } : { args: command.args, strict: command.strict }),
  })
  if (!given.includes('--')) expect(argv.filter(word => String(word).startsWith('--'))).toEqual([])
}

test.each([
  'backup lst',
  'backup list --al',
  'backup --way quickly',
  'backup show VALUE --stor VALUE',
  'run hold',
  'run abandon --reason',
  'node exec VALUE --root -- true',
])('dcosctl %s is found to be wrong', async line => {
  await expect(parse(line.split(' '))).rejects.toThrow()
})

test('every suggested dcosctl command parses', async () => {
  const commands = texts.flatMap(text => listCommands(text).map(words => ({ file: text.file, words })))
  const wrong: string[] = []
  for (const { file, words } of commands)
    await parse(words).catch(error =>
      wrong.push(`${file}: dcosctl ${words.join(' ')}: ${error.message.split('\n')[0]}`),
    )

  expect(wrong).toEqual([])
  expect(commands.length).toBeGreaterThan(400)
})

test('each `suggest` has words, two spaces and something to type', () => {
  expect(
    texts.filter(({ tag, text }) => tag === 'suggest' && !/^\s*\S(?:(?! {2}).)* {2}\S(?:(?! {2}).)*$/s.test(text)),
  ).toEqual([])
})

test('the commands that get --store have that flag', () => {
  expect(commandsOnOneStore.filter(words => !config.findCommand(words.join(':'))?.flags.store)).toEqual([])
})
