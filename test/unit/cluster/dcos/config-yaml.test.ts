// What counts as a change of config.yaml.
import { expect, test } from 'vitest'
import { OperationError } from '../../../../src/base/errors.ts'
import { listChangedSettings } from '../../../../src/cluster/dcos/config-yaml.ts'
import { parseDcosSettings } from '../../../../src/cluster/dcos/parse-config-yaml.ts'
import { savedAs } from '../../../utils/encodings.ts'
import fc from '../../../utils/fast-check.ts'

const onNode = `"aws_secret_access_key": |-
  **HIDDEN**
"master_list": |-
  ["10.0.0.2", "10.0.0.1"]
"process_timeout": |-
  600
"use_proxy": |-
  true
`
const parse = (content: string | Buffer) => parseDcosSettings(Buffer.from(content))
const changed = (text: string) => listChangedSettings(parse(onNode), parse(text))

test('another spelling, another order of masters, a default and a hidden secret are no changes', () => {
  const text = `master_list: [10.0.0.1, 10.0.0.2]
process_timeout: 600
use_proxy: yes
mesos_agent_work_dir: /var/lib/mesos/slave
aws_secret_access_key: sesame`
  expect(changed(text)).toEqual([])
})

test('added, removed and changed settings are named', () => {
  expect(changed('master_list: [10.0.0.1]\nuse_proxy: true\ndns_search: a')).toEqual([
    'dns_search',
    'master_list',
    'process_timeout',
  ])
})

test.each([
  ['"1.10"', '"1.1"'],
  ['1e3', '1000'],
  ['12345678901234567890', '12345678901234567891'],
  ['[12345678901234567890]', "'[12345678901234567891]'"],
])('%s and %s are different values', (before, after) => {
  expect(listChangedSettings(parse(`s3_prefix: ${before}`), parse(`s3_prefix: ${after}`))).toEqual(['s3_prefix'])
})

const aliasBomb = Array.from({ length: 9 }, (_, at) => `k${at + 1}: &k${at + 1} [${`*k${at},`.repeat(9)}]`).join('\n')

test.each([
  ['line 2: a value contains a colon and a space', 'a: 1\npassword: sesame: x'],
  ['line 2: there is a tab', 'a:\n\t- sesame'],
  ['line 1: there is a tab', 'a: sesame\t# note'],
  ['line 2: there is a no-break space after the colon', 'a: 1\nb:\u00a0sesame\nc: 2'],
  ['line 1: there is the invisible character U+2028', 'a: sesame\u2028\n'],
  ['line 1: a closing quote is missing', 'a: "sesame\nb: 1\n'],
  ['line 1: a closing ] is missing', 'a: [sesame,\n'],
  ['line 1: a backslash between double quotes', 'a: "C:\\sesame"'],
  ['line 1: a value begins with a special character', 'a: @sesame'],
  ['line 1: a value begins with a tag', 'a: !sesame'],
  ['line 1: a value has two tags', 'a: !!str !!str sesame'],
  ['line 1: an alias (*) has no anchor', 'a: *sesame'],
  ['line 1: a key is a list or a map', 'a: {{ sesame }}'],
  ['line 3: the indentation fits no line above', 'a:\n    b: 1\n  c: sesame'],
  ['line 2: a second document begins', 'a: 1\n---\nb: 2'],
  ['line 2: the installer refuses a setting without a value', 'a: 1\nb:\nc: 2'],
  ['line 1: the installer refuses a number with a decimal point', 'a: 1.10'],
  ['line 1: the installer refuses a date', 'a: 2020-01-01'],
  ['line 1: it is nested too deeply', `a: ${'['.repeat(100_000)}`],
  ['its aliases stand for too many values', `k0: &k0 x\n${aliasBomb}`],
  ['line 2: a character is not UTF-8', Buffer.from('a: 1\n# München', 'latin1')],
  ["it is UTF-16, which the installer can't read", savedAs['UTF-16LE']('a: 1')],
  ['it contains no settings', '# later'],
])('the cause is named, but no text, which may be a secret: %s', (cause, content) => {
  expect(() => parse(content)).toThrow(cause)
  expect(() => parse(content)).not.toThrow('sesame')
})

test('any text is either refused or equal to itself', async () => {
  const pieces = fc.constantFrom('master_list: ', 'a: ', '\n', '- ', '[', ']', '&x ', '*x', '<<: ', '{}', '"', '1', ' ')
  await fc.assert(
    fc.property(fc.array(pieces), words => {
      const read = () => parse(words.join(''))
      try {
        expect(listChangedSettings(read(), read())).toEqual([])
      } catch (error) {
        expect(error).toBeInstanceOf(OperationError)
      }
    }),
    { examples: [[['master_list: ', '&x ', '[', '*x', ']']]] },
  )
})
