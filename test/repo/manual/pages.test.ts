// Keeps the README and the manual true: commands, flags and files.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Config, Parser } from '@oclif/core'
import { describe, expect, test } from 'vitest'
import { sessionsOf } from './console.ts'
import { codeSpans, commandLines, linksOf, manualFolder, page, pages, root } from './pages.ts'

const config = await Config.load({ root })

/** The command that these words name, and what is left of them. */
function commandOf(words: readonly string[]) {
  for (let length = words.length; length > 0; length--) {
    const command = config.findCommand(words.slice(0, length).join(':'))
    if (command) return { command, rest: words.slice(length) }
  }
  return undefined
}

describe.each(pages.map(each => [each.path, each] as const))('%s', (_, each) => {
  const lines = new Map(commandLines(each).map(words => [words.join(' '), words]))

  test.runIf(lines.size > 0).each([...lines])('dcosctl %s is a valid command line', async (_, words) => {
    if (words[0]?.startsWith('--')) return expect(['--help', '--version']).toContain(words[0])
    const found = commandOf(words)
    expect(found).toBeDefined()
    const isMentionedOnly = found?.rest.length === 0
    if (!found || isMentionedOnly || found.rest.includes('--help')) return
    const { flags, baseFlags, args, strict } = await found.command.load()
    await Parser.parse([...found.rest], { flags: { ...baseFlags, ...flags }, args, strict })
  })

  test('flags that it names exist', () => {
    const named = codeSpans(each).flatMap(code => /^--([a-z][a-z\d-]*)/.exec(code)?.[1] ?? [])
    const known = new Set(['help', ...config.commands.flatMap(({ flags }) => Object.keys(flags))])
    expect(named.filter(flag => !known.has(flag))).toEqual([])
  })

  test('files of the project that it names exist', () => {
    const named = codeSpans(each).filter(code => /^(bin|commands|runbooks|src|test)\/[\w./-]+$/.test(code))
    expect(named.filter(path => !existsSync(join(root, path)))).toEqual([])
  })
})

test('every command is shown on some page', () => {
  const written = pages.filter(({ path }) => !path.endsWith('reference/commands.md'))
  const shown = new Set(written.flatMap(commandLines).map(words => commandOf(words)?.command.id))
  expect(config.commandIDs.filter(id => !shown.has(id))).toEqual([])
})

test('every flag is explained on some page', () => {
  const text = pages.map(each => each.text).join('\n')
  const flags = new Set(config.commands.flatMap(({ flags }) => Object.keys(flags).filter(name => !flags[name]?.hidden)))
  expect([...flags].filter(flag => !new RegExp(`--${flag}\\b`).test(text))).toEqual([])
})

test('the index of the manual links to every page', () => {
  const linked = linksOf(page(`${manualFolder}/README.md`)).flatMap(({ path, anchor }) => (anchor ? [] : path))
  const manual = pages
    .map(({ path }) => path)
    .filter(path => path.startsWith('runbooks/') && !path.endsWith('README.md'))
  expect(linked.toSorted()).toEqual(manual.toSorted())
})

test('every example outside the reference shows its output', () => {
  const guide = pages.filter(({ path }) => !path.startsWith(`${manualFolder}/reference/`))
  const examples = guide.flatMap(({ text }) => sessionsOf(text))
  expect(examples).not.toEqual([])
  expect(examples.filter(({ output }) => output.every(line => line === '…'))).toEqual([])
})
