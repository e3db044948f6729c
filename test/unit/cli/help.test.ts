// The help of every command, held to one golden text. It is what people see first, on terminals of 80 columns.
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { helpTexts, wholeHelp } from './help-texts.ts'

describe('help', async () => {
  const texts = await helpTexts(join(import.meta.dirname, '../../../bin/dcosctl'))

  test('is what it was', async () => {
    await expect(wholeHelp(texts)).toMatchFileSnapshot('../../fixtures/golden/help.txt')
  })

  test('begins with five commands, and lists every other command or topic once', () => {
    const listed = texts[0]?.text.match(/(?<=^ {2})\S+/gm) ?? []

    expect(listed.slice(0, 5)).toEqual(['init', 'status', 'backup', 'restore', 'upgrade'])
    expect(listed.toSorted()).toEqual([...new Set(texts.slice(1).map(({ name }) => name.split(' ')[1]))].toSorted())
  })

  // oclif leaves the summary, in the first line, to the terminal to wrap; examples are to be copied whole.
  test.each(texts)('$name fits 80 columns below its summary and above its examples', ({ text }) => {
    const [above = ''] = text.split('\nEXAMPLES\n')
    const wide = above.split('\n').filter((line, index) => index > 0 && line.length > 80)
    expect(wide).toEqual([])
  })

  test.each(texts)('$name breaks no example inside quotes, so that it can be copied', ({ text }) => {
    const broken = text.split('\n').filter(line => line.endsWith(' \\') && line.split("'").length % 2 === 0)
    expect(broken).toEqual([])
  })

  test.each(texts)('$name has one line for each exit code', ({ text }) => {
    const lines = /Exit codes:\n(.*?)\n\n/s.exec(text)?.[1]?.split('\n') ?? []

    expect(lines.filter(line => !/^ +\d+ /.test(line))).toEqual([])
  })

  test('breaks no value of a flag', () => {
    const upgrade = texts.find(({ name }) => name === 'dcosctl upgrade')?.text

    expect(upgrade?.replaceAll(/\s+/g, ' ')).toContain(
      'known-bug, single-master-outage, outage, app-outage, app-outage:NAME,',
    )
    expect(wholeHelp(texts)).not.toContain('<options:')
  })

  test.each(texts.slice(1))('$name shows an example', ({ text }) => {
    expect(text).toContain('EXAMPLES')
  })
})
