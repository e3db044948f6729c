// zoo.cfg is read as the server reads it.
import { expect, test } from 'vitest'
import { parseZooCfg, parseZooCfgServers } from '../../../../src/formats/zookeeper/zoo-cfg.ts'
import fc from '../../../utils/fast-check.ts'

test.each([
  ['spaces around the sign and behind the value', ' dataDir = /data/zk \t'],
  ['a colon', 'dataDir: /data/zk'],
  ['a space alone', 'dataDir /data/zk'],
  ['line ends of Windows', 'tickTime=1\r\ndataDir=/data/zk\r\n'],
  ['an earlier value and comments', 'dataDir=/tmp\n# goes on? \\\ndataDir=/data/zk\n!dataDir=/old\n  #dataDir=/old'],
  ['a continued line', 'dataDir=/data\\\n    /zk'],
  ['an escaped backslash at the end of the line before', 'a=b\\\\\ndataDir=/data/zk'],
  ['escapes', 'data\\u0044ir=\\/data/zk'],
])('a value is found with %s', (_, text) => {
  expect(parseZooCfg(text).get('dataDir')).toBe('/data/zk')
})

test('server lines of every version give host, role and client port, by id', () => {
  const text = `server.10=[2001:DB8:0:0:0:0:0:1]:2888:3888;[::]:2184
server.1=ZK1.example.com:2888:3888
server.2=zk2\\:2888\\:3888\\:participant;0.0.0.0\\:2182
server.3=a:2888:3888|b:2889:3889:observer;2183
serverCnxnFactory=x`

  expect(parseZooCfgServers(parseZooCfg(text))).toMatchObject([
    { id: 1, host: 'zk1.example.com', isObserver: false, line: 'server.1=ZK1.example.com:2888:3888:participant' },
    { id: 2, host: 'zk2', isObserver: false, clientHost: '0.0.0.0', clientPort: 2182 },
    { id: 3, host: 'a', isObserver: true, clientPort: 2183, line: expect.stringMatching(/observer;0.0.0.0:2183$/) },
    { id: 10, host: '2001:db8::1', isObserver: false, clientHost: '::', clientPort: 2184 },
  ])
})

test.each([
  [';2181;2281', { clientPort: 2181, secureClientPort: 2281 }, ';0.0.0.0:2181;0.0.0.0:2281'],
  [';;ZK1:2281', { clientPort: undefined, secureClientHost: 'zk1', secureClientPort: 2281 }, ';;ZK1:2281'],
  [';[::]:2181;', { clientHost: '::', clientPort: 2181, secureClientPort: undefined }, ';[::]:2181'],
])('a line that ends with %s has its client addresses', (ending, fields, written) => {
  expect(parseZooCfgServers(parseZooCfg(`server.1=zk1:2888:3888${ending}`))).toMatchObject([
    { ...fields, clientPart: ending, isUnderstood: true, line: `server.1=zk1:2888:3888:participant${written}` },
  ])
})

test('a line with a part that no known release has keeps that part', () => {
  expect(parseZooCfgServers(parseZooCfg('server.1=zk1:2888:3888;2181;2281;quic'))).toMatchObject([
    { clientPort: 2181, isUnderstood: false, line: 'server.1=zk1:2888:3888:participant;2181;2281;quic' },
  ])
})

test('a byte-order mark or a no-break space is no white space for Java', () => {
  expect([...parseZooCfg('\ufeffdataDir=/a\u00a0\n\\ tickTime\\t=\\ 1')]).toEqual([
    ['\ufeffdataDir', '/a\u00a0'],
    ['tickTime', '1'],
  ])
})

test('groups and weights belong to their servers', () => {
  const servers = [1, 2, 3].map(id => `server.${id}=zk${id}:1:2\n`).join('')

  expect(parseZooCfgServers(parseZooCfg(`${servers}group.7=1:3\ngroup.8=2\nweight.3=0`))).toMatchObject([
    { group: 7, weight: 1 },
    { group: 8, weight: 1 },
    { group: 7, weight: 0 },
  ])
})

test('whatever stands before an empty line, the server behind it is found', async () => {
  const noise = fc.string({
    unit: fc.constantFrom('server.1', '=', ':', ';', '\\', '\\u', '\n', '\r', ' ', '#', '[', '2', '\u2028'),
    maxLength: 40,
  })
  await fc.assert(
    fc.property(noise, text => {
      expect(parseZooCfgServers(parseZooCfg(`${text}\n\n\nserver.0=zk:1:2`))[0]).toMatchObject({
        id: 0,
        host: 'zk',
      })
    }),
  )
})
