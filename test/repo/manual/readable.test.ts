// Outside the reference, the manual stays short, shows examples, and does not turn into a list of cases.
import { expect, test } from 'vitest'
import { sessionsOf } from './console.ts'
import { manualFolder, type Page, pages, withoutBlocks } from './pages.ts'

const inFolder = (name: string) => pages.filter(({ path }) => path.startsWith(`${manualFolder}/${name}/`))
const guide = pages.filter(each => each.path !== 'CONTRIBUTING.md' && !inFolder('reference').includes(each))

/** The words of the prose: without code blocks and the targets of links. */
const wordsOf = (from: Page): readonly string[] =>
  withoutBlocks(from)
    .replaceAll(/\]\([^)]*\)/g, '')
    .split(/\s+/)
    .filter(word => /\w/.test(word))

const words = guide.flatMap(wordsOf)

test('it has at most 16,000 words', () => {
  expect(words.length).toBeLessThanOrEqual(16_000)
})

test('at most 8 of 1,000 words begin a condition', () => {
  const conditions = words.filter(word => /\b(if|unless|except|otherwise|else)\b/i.test(word))
  expect((1000 * conditions.length) / words.length).toBeLessThanOrEqual(8)
})

test('it has at least 60 examples, and each shows its output', () => {
  const examples = guide.flatMap(({ text }) => sessionsOf(text))
  expect(examples.length).toBeGreaterThanOrEqual(60)
  expect(examples.filter(({ output }) => output.every(line => line === '…'))).toEqual([])
})

test.each(inFolder('tasks'))('$path has at most 700 words', task => {
  expect(wordsOf(task).length).toBeLessThanOrEqual(700)
})

test.each(inFolder('emergencies'))('$path begins with what to type', ({ text }) => {
  expect(text).toMatch(/^# .*\n\n```\w*\n(\$ )?dcosctl /)
})
