// Connection strings as people write them, and the names that their servers get.
import { expect, test } from 'vitest'
import { nameServers } from '../../../../src/cluster/config/connect.ts'
import { formatConnectionString, parseConnectionString } from '../../../../src/formats/zookeeper/connection-string.ts'
import { nodeNamePattern } from '../../../../src/plan/facts/node-name.ts'
import fc from '../../../utils/fast-check.ts'

function parsed(text: string) {
  const result = parseConnectionString(text)
  if ('problem' in result) throw new Error(result.problem)
  return result
}

test.each([
  ['zk1', 'zk1:2181'],
  ['zk1:2182,zk2/solr', 'zk1:2182,zk2:2181/solr'],
  [' zk1:2181, zk2:2181, /a/b ', 'zk1:2181,zk2:2181/a/b'],
  ['zk1:2181/', 'zk1:2181'],
  ['[::1]:2181,[fe80::2]', '[::1]:2181,[fe80::2]:2181'],
  ['zk_1,ZK_1:2181,zk.example.com.', 'ZK_1:2181,zk.example.com.:2181'],
  ['zk1/grüße', 'zk1:2181/grüße'],
])('%j is %s', (text, normal) => {
  expect(formatConnectionString(parsed(text))).toBe(normal)
})

test.each([
  ['', 'names no server'],
  ['/solr', 'names no server'],
  ['zk://zk1:2181/mesos', 'like a URL'],
  ['zk1:0', 'not HOST:PORT'],
  ['zk1:65536', 'not HOST:PORT'],
  ['zk1:2181 zk2:2181', 'not HOST:PORT'],
  ['::1', '[IPV6]:PORT'],
  ['[1:2]:2181', '[IPV6]:PORT'],
  ['zk1:2181/solr,zk2:2181/solr', 'write it once, at the end'],
  ['zk1/solr/', 'not the path of a znode'],
  ['zk1/a/../b', 'not the path of a znode'],
  ['zk1/a\nb', 'not the path of a znode'],
  ['zk1/zookeeper/quota', "no application's data"],
])('%j is refused: %s', (text, problem) => {
  expect(parseConnectionString(text)).toEqual({ problem: expect.stringContaining(problem) })
})

test.each([
  ['zk-0.zk.svc,zk-1.zk.svc', ['zk-0', 'zk-1']],
  ['zk.east,zk.west', ['zk.east', 'zk.west']],
  ['10.0.0.1,10.0.0.2', ['10.0.0.1', '10.0.0.2']],
  ['localhost:2181,localhost:2182', ['localhost-2181', 'localhost-2182']],
  ['a_b,a-b', ['server-1', 'server-2']],
])('the servers of %s are called %j', (text, names) => {
  expect(nameServers(parsed(text).servers).map(({ name }) => name)).toEqual(names)
})

test('any text is refused, or has valid and distinct names and reads the same when it is written again', async () => {
  const parts = fc.constantFrom(
    'zk',
    '1',
    '_',
    '-',
    '.',
    ':',
    ':2181',
    ',',
    '/',
    '[::1]',
    '[',
    ' ',
    '\n',
    'ä',
    '😀',
    'Z',
  )
  let accepted = 0
  await fc.assert(
    fc.property(fc.string({ unit: parts, maxLength: 8 }), text => {
      const result = parseConnectionString(text)
      if ('problem' in result) return
      accepted++
      const names = nameServers(result.servers).map(({ name }) => name)
      expect(new Set(names.filter(name => nodeNamePattern.test(name))).size).toBe(result.servers.length)
      expect(parseConnectionString(formatConnectionString(result))).toEqual(result)
    }),
    { numRuns: 3000 },
  )
  expect(accepted).toBeGreaterThan(100)
})
