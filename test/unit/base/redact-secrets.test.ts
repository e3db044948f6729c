// Logs that are passed on hold no credentials.

import { expect, test } from 'vitest'
import { cutDefinitions } from '../../../src/base/text/cut-definitions.ts'
import { redactSecrets } from '../../../src/base/text/redact-secrets.ts'
import { listKnownSecrets } from '../../../src/cluster/config/known-secrets.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { runWithinHangLimit } from '../../utils/hang-limit.ts'

const clean = (text: string) => redactSecrets(text, []).text

test.each([
  ['POST /login {"uid":"bob","password":"hunter 2"}', 'POST /login {"uid":"bob","password":"***"}'],
  [String.raw`body: {\"password\":\"hunter2\",\"uid\":1}`, String.raw`body: {\"password\":\"***\",\"uid\":1}`],
  [String.raw`{"password":"a\"b","uid":1}`, '{"password":"***","uid":1}'],
  ['DB_PASSWORD=hunter2 LANG=C', 'DB_PASSWORD=*** LANG=C'],
  ['marathon --mesos_authentication_secret hunter2 --ha', 'marathon --mesos_authentication_secret *** --ha'],
  ['connecting to zk://super:hunter@2@10.0.0.1:2181/mesos', 'connecting to zk://***@10.0.0.1:2181/mesos'],
  ['Authorization: Bearer abc.def-123', 'Authorization: ***'],
  ['authorization: token=abc.def-123', 'authorization: ***'],
  ['Cookie: dcos-acs-auth-cookie=abc; x=1', 'Cookie: ***'],
  ['got eyJhbGciOiJIUzI1.eyJ1aWQiOiJib2Ii.Kx9_-a from IAM', 'got *** from IAM'],
  ['key AKIAIOSFODNN7EXAMPLE is used', 'key *** is used'],
  // The environment of a task, as Mesos and Marathon write it.
  ['{"name":"DB_PASSWORD","value":"hunter2"}', '{"name":"DB_PASSWORD","value":"***"}'],
  ['variables { name: "DB_PASS" value: "hunter2" }', 'variables { name: "DB_PASS" value: "***" }'],
  ['Map(DB_PASS -> EnvVarString(hunter2))', 'Map(DB_PASS -> EnvVarString(***))'],
  ['MYSQL_PWD=hunter2 REDIS_AUTH=hunter2 SIGNING_KEY=hunter2', 'MYSQL_PWD=*** REDIS_AUTH=*** SIGNING_KEY=***'],
  ['PASSWORD=12345678', 'PASSWORD=***'],
  ['{"auths":{"r.example":{"auth":"dXNlcjpwYXNz"}}}', '{"auths":{"r.example":{"auth":"***"}}}'],
  ['AccountName=a;AccountKey=aGVsbG8=;x=1', 'AccountName=a;AccountKey=***;x=1'],
  ['-Dzookeeper.superDigest=super:lK75jTNc -Xmx1g', '-Dzookeeper.superDigest=*** -Xmx1g'],
  ['addauth digest super:hunter2 failed', 'addauth digest super:*** failed'],
  ['setAcl /a digest:ann:lK75jTNc=:cdrwa of digest sha256:0f', 'setAcl /a digest:ann:*** of digest sha256:0f'],
  ['GET /a.tgz?X-Amz-Signature=0f3c&x=1 and ?sig=a%3D', 'GET /a.tgz?X-Amz-Signature=***&x=1 and ?sig=***'],
])('%s', (text, expected) => {
  expect(clean(text)).toBe(expected)
  expect(clean(expected)).toBe(expected)
})

test('the commands of apps, which Marathon logs with each deployment, are removed whole', () => {
  const plan = (cmd: string) => `  * Start(App(/web, image="nginx", cmd="${cmd}"List())), instances=0)`

  expect(clean(plan('mysql -uroot -phunter2 "shop"'))).toBe('  * Start(App(/web,***')
  expect(clean(plan('curl -u bob:hunter2 x\ncurl -u bob:hunter2 y'))).toBe('  * Start(App(/web,***')
})

test('a definition is cut up to the next record of its process, and the lines of others stay', () => {
  const from = (writer: string, text: string): string => `2026-11-20T04:00:00+0000 m1 ${writer}: ${text}`
  const others = [from('systemd[1]', 'Reloading.'), from('java[7]', '[2026-11-20 04:00:01,000] WARN  Slow')]
  const trace = from('java[7]', '\tat dcos.metronome.model.JobSpec.copy(JobSpec.scala:9)')
  const job = from('java[7]', 'Loaded JobSpecs: List(JobSpec(a.b,')
  const log = [`${job}Some(x`, '    y', others[0], from('java[7]', '2026-11-20 04:00:00 z))'), others[1], trace]

  const { text, countByKind } = redactSecrets(cutDefinitions(log.join('\n')), [])

  expect(text.split('\n')).toEqual([`${job}***`, ...others, trace])
  expect([...countByKind]).toEqual([['definition of an app or job', 1]])
})

test('a private key is removed over many lines, also where its end is missing', () => {
  const begin = 'a\n-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNz\n'
  expect(clean(`${begin}-----END OPENSSH PRIVATE KEY-----\nz`)).toBe('a\n***\nz')
  expect(clean(`${begin}b3BlbnNz`)).toBe('a\n***')
})

test('what is no secret stays, so that a journal can still be read', () => {
  for (const text of ['{"pid":7,"token":3}', '{"sudoPassword":{"env":"SUDO"}}', 'http://10.0.0.1:5050/health', 'a@b.c'])
    expect(clean(text)).toBe(text)
})

test('the secrets of the cluster file are removed wherever they stand, and counted', () => {
  const { text, countByKind } = redactSecrets('a xyzzy-1 b xyzzy-1', ['xyzzy-1'])
  expect(text).toBe('a *** b ***')
  expect([...countByKind]).toEqual([['secret of the cluster file', 2]])
})

test('a secret of the cluster file is also known in JSON and in an address', async () => {
  const { file } = fakeContext({ file: { zookeeper: { auth: { env: 'ZK' } } } }).ctx

  const known = await listKnownSecrets(file, { ZK: 'super:a"b/c d e' })

  expect(redactSecrets(String.raw`a"b/c d e, a\"b/c d e, zk?p=a%22b%2Fc%20d%20e`, known).text).toBe(
    '***, ***, zk?p=***',
  )
})

test.each([
  'a',
  'token',
  '://',
  'eyJ',
  '-eyJ',
  'eyJaaaaaaaa.',
  '-',
  '"password":"',
  'secret=',
  'pass,',
  ', cmd="',
  '(cmd="\n',
  '?sig=',
  'App(',
  'App(a',
  'JobSpec(',
])('a log that repeats %s stops nobody', word => {
  // An expression that tries each repetition as a start takes hours for this.
  const log = word.repeat(4_000_000 / word.length)

  expect(() => runWithinHangLimit(() => clean(log))).not.toThrow()
})
