// @module-tag slow
// Properties files and the options of a JVM are read as a real Java reads them.
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { decodeJavaInteger, readJvmSystemProperties } from '../../../../src/formats/java/jvm-options.ts'
import { parseProperties } from '../../../../src/formats/java/properties.ts'
import fc from '../../../utils/fast-check.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'

const main = 'NoSuchMain'

describe('beside Java', unless(notInstalled(['java'])), () => {
  test('2,000 generated properties files have the same entries', async () => {
    const pieces = [
      'a',
      'b',
      'n',
      '=',
      ':',
      ' ',
      '\t',
      '\f',
      '\\',
      '\\\\',
      '\n',
      '\n',
      '\r',
      '\r\n',
      '#',
      '!',
      '\\u0041',
    ]
    const texts = await fc.sample(fc.string({ unit: fc.constantFrom(...pieces), maxLength: 25, size: 'max' }), {
      numRuns: 2000,
    })
    const input = texts.map(text => `${btoa(`${text}\nz`)}\n`).join('')

    const { stdout, stderr } = spawnSync('java', [join(import.meta.dirname, 'PrintProperties.java')], {
      input,
      encoding: 'utf8',
    })

    const lines = stdout.split('\n')
    expect(lines, stderr).toHaveLength(texts.length + 1)
    for (const [at, text] of texts.entries()) {
      const ours = [...parseProperties(`${text}\nz`)].map(entry => entry.join('\0'))
      expect(ours.toSorted(), JSON.stringify(text)).toEqual(lines[at]?.split(' ').filter(Boolean).map(atob).toSorted())
    }
  })

  test.each<[string, readonly string[], Record<string, string>, string?]>([
    ['the last one on the command line', ['-Dx.a=1', '-Dx.b', '-Dx.a=2=3', main], {}],
    ['none behind the main class', ['-cp', 'lib', '-Dx.a=1', main, '-Dx.a=2', '@nothing'], {}],
    [
      'variables before and after it',
      ['-Dx.c=line', '-Dx.d=line', main],
      {
        JAVA_TOOL_OPTIONS: '-Dx.a=tool -Dx.b=tool  -Dx.c=tool',
        JDK_JAVA_OPTIONS: '-Dx.b=jdk\t-Dx.c=jdk',
        _JAVA_OPTIONS: '-Dx.d=last',
      },
    ],
    ['quotes in a variable', [main], { JAVA_TOOL_OPTIONS: `"-Dx.a=1 2" -Dx.b='a\\b "c"'d` }],
    [
      'a file of arguments',
      ['-Dx.a=0', '@options', '-Dx.b=line', main],
      {},
      `# -Dx.z=1\n-Dx.a="1 \\\n   2" -Dx.b=file # -Dx.y=1\r\n-Dx.c=a\\b -Dx.d='\\\\#"'\n"-Dx.e=open\n-Dx.f=1`,
    ],
    ['a file that has the main class', ['@options', '-Dx.a=2'], {}, `-Dx.a=1 ${main}`],
    ['a file in a variable', [main], { JDK_JAVA_OPTIONS: '@options' }, '-Dx.a=1'],
    ['a file of the JVM', ['-Dx.a=0', '-XX:VMOptionsFile=options', '-Dx.b=2', main], {}, '-Dx.a="1 1"\n-Dx.b=1'],
  ])('system properties: %s', async (_, words, environment, file = '') => {
    const cwd = scratch()
    writeFileSync(join(cwd, 'options'), file)
    const env = { PATH: process.env.PATH, ...environment }

    const { stderr } = spawnSync('java', ['-XshowSettings:properties', ...words], { cwd, env, encoding: 'utf8' })
    const ours = await readJvmSystemProperties({ argv: ['java', ...words], environment, isJava8: false }, async path =>
      readFileSync(join(cwd, path), 'utf8'),
    )

    const theirs = [...stderr.matchAll(/^ {4}(x\.\w) = (.*)$/gm)].map(([, name, value]) => [name, value])
    expect(theirs.length, stderr).toBeGreaterThan(0)
    expect(Object.fromEntries(ours)).toEqual(Object.fromEntries(theirs))
  })
})

test('Java 8 does not know JDK_JAVA_OPTIONS', async () => {
  const start = { argv: ['java', main], environment: { JDK_JAVA_OPTIONS: '-Da=1' }, isJava8: true }

  expect(await readJvmSystemProperties(start, async () => '')).toEqual(new Map())
})

test('any file of arguments is read, and ends', async () => {
  const unit = fc.constantFrom('-Da=', '"', "'", '\\', '\n', '\r', ' ', '#', '@f', 'x')
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 200, size: 'max' }), async text => {
      const start = { argv: ['java', '-Dfirst=1', '@f'], environment: {}, isJava8: false }

      expect((await readJvmSystemProperties(start, async () => text)).get('first')).toBe('1')
    }),
  )
})

test.each([
  ['10485760', 10_485_760],
  ['0x9fffff', 0x9fffff],
  ['#10', 16],
  ['010', 8],
  ['0', 0],
  ['4M', undefined],
  ['1e7', undefined],
  ['4294967296', undefined],
  [undefined, undefined],
])('the number %s is %s', (text, value) => {
  expect(decodeJavaInteger(text)).toBe(value)
})
