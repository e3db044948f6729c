// Compares the rule for URIs with java.net.URI, to which Marathon leaves them.
// @module-tag slow
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { isValidJavaUri } from '../../../../src/clients/marathon/rules/java-syntax.ts'
import fc from '../../../utils/fast-check.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'

const program = `class Uris {
  public static void main(String[] args) {
    StringBuilder answers = new StringBuilder();
    new java.io.BufferedReader(new java.io.InputStreamReader(System.in)).lines().forEach(line -> {
      try {
        new java.net.URI(java.net.URLDecoder.decode(line, "UTF-8"));
        answers.append('y');
      } catch (Exception error) {
        answers.append('n');
      }
    });
    System.out.print(answers);
  }
}`

function askJava(uris: readonly string[]): readonly boolean[] {
  const file = join(scratch(), 'Uris.java')
  writeFileSync(file, program)
  const input = uris.map(uri => `${encodeURIComponent(uri)}\n`).join('')
  return [...execFileSync('java', [file], { input, encoding: 'utf8' })].map(answer => answer === 'y')
}

const joined = (pieces: readonly string[], maxLength: number) =>
  fc.array(fc.constantFrom(...pieces), { maxLength, size: 'max' }).map(parts => parts.join(''))
const text = joined([...'aZ1:/?#@[]%.-_+~!$&\'()*,;={}<>"|\\^` \tü\u00a0\u200b\u0085😀', '//', '%20', '%e', 'http'], 4)
const groups = fc.array(fc.constantFrom('1', '0', 'aF', 'ffff', '2', '3', ''), { maxLength: 9, size: 'max' })
const ipv6 = fc
  .tuple(
    groups,
    fc.constantFrom(
      '',
      '',
      '',
      ':1.2.3.4',
      ':1.2.3',
      ':1.2.3.256',
      ':01.2.3.0004',
      ':fffff',
      '::',
      '%eth0',
      '%',
      '%e.1',
      '%e-1',
      '%25',
    ),
  )
  .map(([all, end]) => `[${all.join(':')}${end}]`)
const uri = fc
  .tuple(
    fc.constantFrom('', 'http:', 'http://', 'http://', '//', '/', 'file:///'),
    fc.oneof(
      fc.constant(''),
      text.map(user => `${user}@`),
    ),
    fc.oneof(text, ipv6),
    fc.constantFrom('', '', ':', ':80', ':2147483647', ':2147483648', ':x'),
    fc.oneof(
      fc.constant(''),
      text,
      text.map(path => `/${path}`),
    ),
  )
  .map(parts => parts.join(''))

test('accepts the URIs that Java accepts', unless(notInstalled(['java'])), async () => {
  const uris = await fc.sample(uri, { numRuns: Number(process.env.URIS ?? 20_000) })

  const answers = askJava(uris)

  expect(answers.filter(Boolean).length).toBeGreaterThan(uris.length / 10)
  const wrong = uris.filter((each, at) => isValidJavaUri(each) !== answers[at])
  expect([wrong.length, wrong.toSorted((a, b) => a.length - b.length).slice(0, 40)]).toEqual([0, []])
})
