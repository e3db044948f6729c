// Shell lives in .sh files, where shellcheck and reviewers see it.
import { globSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { parseAst } from 'rolldown/parseAst'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')
const read = (file: string) => readFileSync(join(root, file), 'utf8')
const sources = globSync('{src,commands,runbooks}/**/*.ts', { cwd: root })
const scripts = globSync('src/**/*.sh', { cwd: root })

const looksLikeShell = /\$\((?!\))|"\$[\w{@]|\bset -[eu]|; (then|do)\b|\d?>\s?(&\d|\/dev\/null)|^\s*(fi|done|esac)$/m
const namesScript = (code: string) => /^[\w.]*(Script|ShellFunctions?)\b/.test(code)

interface Syntax {
  readonly type?: string
  readonly start: number
  readonly end: number
  readonly value?: unknown
  readonly operator?: string
  readonly elements: readonly (Syntax | null)[]
  readonly left: Syntax
  readonly right: Syntax
  readonly expressions: readonly Syntax[]
  readonly quasis: readonly { readonly value: { readonly cooked: string } }[]
}

/** Returns the first line of each text that is shell of several lines, or that has a script put into it. */
function findShell(code: string): string[] {
  const found: string[] = []
  const textOf = ({ start, end }: Syntax) => code.slice(start, end)
  const isShell = (text: string) => text.trim().includes('\n') && looksLikeShell.test(text)
  const stringOf = (node: Syntax | null) => (node && /Literal$/.test(node.type ?? '') ? textOf(node).slice(1, -1) : '')
  const visit = (node: Syntax) => {
    const isWrong =
      (node.type === 'Literal' && isShell(String(node.value))) ||
      (node.type === 'ArrayExpression' &&
        code.startsWith('.join(', node.end) &&
        isShell(node.elements.map(stringOf).join('\n'))) ||
      (node.operator === '+' &&
        node.type === 'BinaryExpression' &&
        [node.left, node.right].map(textOf).some(namesScript)) ||
      (node.type === 'TemplateLiteral' &&
        (isShell(node.quasis.map(({ value }) => value.cooked).join('x')) ||
          node.expressions.map(textOf).some(namesScript)))
    if (isWrong) found.push(textOf(node).trim().slice(0, 60))
    for (const child of Object.values(node)) if (typeof child === 'object' && child !== null) visit(child)
  }
  visit(parseAst(code, { lang: 'ts' }) as never)
  return found
}

test.each([
  'const a = `\nset -eu\nls`',
  String.raw`const a = 'cd "$1"\nls'`,
  ['const a = `$', '{headScript} ls`'].join(''),
  "const a = headScript + 'ls'",
  "const a = ['cd /', 'ls >/dev/null'].join('; ')",
])('%s is found', code => {
  expect(findShell(code)).toHaveLength(1)
})

test('no TypeScript file has shell of several lines, or builds a script from parts', () => {
  const found = sources.flatMap(file => findShell(read(file)).map(text => ({ file, text })))

  // The login shell reads this one, so it is sent as one line.
  expect(found.toSorted((a, b) => a.file.localeCompare(b.file))).toEqual([
    { file: 'src/clients/ssh/framing.ts', text: expect.stringContaining('ready') },
  ])
})

test('every script is used, begins with a comment, and gives a reason for each exception', () => {
  const used = [...sources, ...scripts].flatMap(file =>
    [...read(file).matchAll(/readScript\(\s*import\.meta,\s*'([^']+)'|^\. (\.\S+\.sh)$/gm)].map(([, name, library]) =>
      relative(root, join(root, dirname(file), name ?? library ?? '')),
    ),
  )

  expect(scripts.filter(file => !used.includes(file))).toEqual([])
  expect(scripts.filter(file => !/^(#!.*\n)?# \S/.test(read(file)))).toEqual([])
  expect(scripts.filter(file => /# shellcheck (disable|source)=\S+$/m.test(read(file)))).toEqual([])
})

const changesFiles = /^[^#\n]*(?<![\w/-])(rm|rmdir|mv|chown|chgrp) /m

test('a script that deletes, moves or changes owners stops at its first error, or says why not', () => {
  const saysRule = /^set (-eu|(-uf? )?\+e # \S.*)$/m
  const programs = scripts.filter(file => !/^# (Library|Replaces the functions)/.test(read(file)))

  expect(programs.filter(file => changesFiles.test(read(file)) && !saysRule.test(read(file)))).toEqual([])
})

test('no line of such a script has more than 120 characters', () => {
  expect(scripts.filter(file => changesFiles.test(read(file)) && /^.{121}/m.test(read(file)))).toEqual([])
})

test('no timer has shell in its command, whose dollar signs systemd 252 spoils at a daemon-reload', () => {
  const commands = scripts.flatMap(file => read(file).match(/--on-active=(.*\\\n)*.*/g) ?? [])

  expect(commands.length).toBeGreaterThan(0)
  expect(commands.filter(command => / -c /.test(command))).toEqual([])
})
