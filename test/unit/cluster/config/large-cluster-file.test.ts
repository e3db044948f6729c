// A file that can't be a cluster file is refused at once, and a large one of a real cluster is read.
// @module-tag heavy

import { expect, test } from 'vitest'
import { parseClusterFile } from '../../../../src/cluster/config/load.ts'
import { countWork } from '../../../utils/count-work.ts'

const head = 'cluster: { name: orchard, id: 0b767f2a-77c7-4076-9e05-c6ad8e28c8a0 }\n'
const masters = 'masters: [{ name: m1, address: 192.0.2.1 }]\nssh: {}\n'
const address = (n: number): string => `10.${n >> 16}.${(n >> 8) & 255}.${n & 255}`
const lines = (count: number, line: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => line(n)).join('')

const many = 100_001

test.each([
  ['masters', `${head}masters:\n${lines(many, n => `  - { name: m${n}, address: ${address(n)} }\n`)}`],
  ['masters without anything in them', `${head}masters: [${lines(many, () => '{},')}]\n`],
  ['agents', `${head}${masters}nodes:\n${lines(many, n => `  ${address(n)}: { name: a${n} }\n`)}`],
  ['lines of something else', lines(2_000_000, () => 'a: b\n')],
])('a hundred thousand %s are refused without being parsed, with one finding', async (_what, text) => {
  const { result: answer, steps } = await countWork(() => parseClusterFile(text))

  expect(answer).toMatchObject({
    findings: [{ line: 1, message: expect.stringContaining('too much for a cluster file') }],
  })
  expect('findings' in answer && answer.findings).toHaveLength(1)
  expect(steps).toBeLessThan(many / 10)
})

test.each(['[', '- ', '&a ', '? ', '"a"'])(
  '4 MB of "%s" on one line are refused without reading to the end',
  async piece => {
    const parse = (bytes: number) => countWork(() => parseClusterFile(piece.repeat(bytes / piece.length)))

    const { result: answer, steps } = await parse(4e6)

    expect(answer).toMatchObject({ findings: [{ message: expect.stringContaining('too much for a cluster file') }] })
    expect(steps / (await parse(2e6)).steps).toBeLessThan(1.1)
  },
)

test('too many masters are one finding, whatever else is wrong with each', () => {
  const text = `${head}masters:\n${lines(5000, () => '  - {}\n')}`

  expect(parseClusterFile(text)).toEqual({
    findings: [{ line: 2, path: 'masters', message: 'names 5000 masters; DC/OS has 1, 3, 5, 7 or 9' }],
  })
})

test('of thousands of mistakes the first hundred are told, and how many more there are', () => {
  const parsed = parseClusterFile(`${head}${masters}nodes:\n${lines(5000, n => `  ${address(n)}: { nam: a }\n`)}`)

  expect('findings' in parsed && parsed.findings).toHaveLength(101)
  expect('findings' in parsed && parsed.findings.map(({ message }) => message)).toContain('and 4900 more')
})

test('ten thousand agents, each with a name and a way to reach it, are read', () => {
  const agent = (n: number) =>
    `  ${address(n)}:\n    name: a${n}\n    host: agent-${n}.example.com\n    port: 22\n    user: core\n    jump: gateway.example.com\n`

  const parsed = parseClusterFile(`${head}${masters}nodes:\n${lines(10_000, agent)}`)

  expect('file' in parsed && Object.keys(parsed.file.nodes)).toHaveLength(10_000)
})
