// test/e2e/ensemble/ensemble-quorum-tls.test.ts shakes hands with real servers.
import { expect, test } from 'vitest'
import { memberElectionScript, surveyElection } from '../../../../src/cluster/discovery/nodes/election-survey.ts'
import { parseQuorumTls, quorumTlsScript } from '../../../../src/cluster/ensemble/quorum-tls.ts'
import { judgeElection } from '../../../../src/cluster/gates/nodes/masters-can-lead.ts'
import { fakeEnsemble } from './fake-ensemble.ts'

const waited =
  '1 |java.io.IOException: Exception while executing four letter word: |java.net.SocketTimeoutException: Read timed out'
const refused = '1 |javax.net.ssl.SSLHandshakeException: Received fatal alert: certificate_unknown'

test.each([
  [waited, 'done'],
  ['0', 'done'],
  [refused, 'failed'],
  ['1 |java.net.SocketException: Connection reset', 'failed'],
  ['1 |java.net.ConnectException: Connection refused', 'not-tried'],
  ['1 |java.lang.NoClassDefFoundError: io/netty/handler/ssl/SSLContext', 'not-tried'],
  [`unread ${refused}`, 'not-tried'],
])('a handshake that ends with %s is %s', (outcome, is) => {
  expect(parseQuorumTls(`handshake=zk2/3888 ${outcome}`, []).getHandshake('zk2/3888')).toMatchObject({ is })
})

test('a handshake without a setting that the server has proves nothing', () => {
  const tls = parseQuorumTls(`handshake=zk2/3888 ${refused}`, ['zookeeper.ssl.quorum.keyStore.password'])
  expect(tls.getHandshake('zk2/3888')).toEqual({ is: 'not-tried' })
})

test.each([
  [waited, { passed: true }],
  [refused, { passed: false, observed: 'TLS from zk1 to zk3 fails: Received fatal alert: certificate_unknown' }],
])('a member that restarts must get through to every other: %s', async (toZk3, verdict) => {
  const { ctx, member, logIn } = fakeEnsemble()
  const handshakes = `handshake=zk2/3888 ${waited}\nhandshake=zk3/3888 ${toZk3}\n`
  for (const each of [1, 2, 3].map(member)) {
    each.files['/etc/zoo.cfg'] += '\nsslQuorum=true'
    each.answer = script => {
      const stdout =
        script === quorumTlsScript
          ? handshakes
          : script === memberElectionScript
            ? 'listening=0885\nlistening=0F30\n'
            : undefined
      return stdout === undefined ? undefined : { exit: 0, stdout, stderr: '' }
    }
  }
  await logIn()
  const scope = { masters: ['zk1', 'zk2', 'zk3'], services: ['zookeeper'], restarting: 'zk1' } as const

  expect(await judgeElection(ctx, await surveyElection(ctx), scope)).toMatchObject({ verdict })
})
