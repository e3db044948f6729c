// @module-tag extended
// Open connections between members outlive a change of their stores. Only a new handshake shows it.
import { appendFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, type Site } from '../helpers/ensemble-site.ts'
import { abandon, expectPauseAt, restart, runToEnd, unwrap } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'

const names = ['zk1', 'zk2', 'zk3']
const conf = '/opt/zookeeper/conf'
const password = `it's "open"`

/** Makes NAME.p12 with a certificate of the authority CA. */
const makeStores = `set -e; cd ${conf}; printf %s ${btoa(password)} | base64 -d >password
  issue() {
    [ -e $2.pem ] || openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$2 -keyout $2.key -out $2.pem
    echo subjectAltName=${names.map((name, at) => `DNS:${name},IP:10.77.0.${231 + at}`).join(',')} >names
    openssl req -newkey rsa:2048 -nodes -subj /CN=zk -keyout $1.key | openssl x509 -req -CA $2.pem -CAkey $2.key -days $3 -extfile names -out $1.pem
    openssl pkcs12 -export -in $1.pem -inkey $1.key -passout file:password -out $1.p12
  }
  { issue soon ca 10; issue good ca 99; issue foreign other 99; issue expired ca -1; } 2>/dev/null
  chmod 644 *.p12; tar -c *.p12 ca.pem | base64 -w 0`

describe('TLS between the members', unless(labUnavailable({ s3: false })), () => {
  let site: Site
  let operator: Operator
  const putOnZk2 = (store: string) => onNode(site.lab, 'zk2', `cp ${conf}/${store}.p12 ${conf}/key.p12`)

  beforeAll(async () => {
    site = await openSite(3, { withinSeconds: 15 })
    const ensemble = await startEnsemble(site.lab, names, { version: '3.8.6', archive: 'link' })
    const stores = await onNode(site.lab, 'zk1', makeStores)
    const settings = `sslQuorum=true\nssl.quorum.keyStore.location=${conf}/key.p12\nssl.quorum.keyStore.password: ${password}\nssl.quorum.trustStore.location=${conf}/ca.pem\n`
    await ensemble.stop(names)
    for (const name of names)
      await onNode(
        site.lab,
        name,
        `cd ${conf}; echo ${stores.trim()} | base64 -d | tar -x; cp ${name === 'zk2' ? 'soon' : 'good'}.p12 key.p12
        echo ${btoa(settings)} | base64 -d >>zoo.cfg; rm /usr/bin/unshare`,
      )
    await ensemble.start(names)
    // A server reads its stores at its first connection.
    await ensemble.untilServing()
    operator = await site.operatorFor('zk1')
    appendFileSync(operator.configPath, '\nupgrade: { trialStart: if-possible }\n')
  })
  afterAll(() => site?.close())

  test('check warns of a certificate that ends soon, also if only the disk has a new one', async () => {
    await putOnZk2('good')

    const { stdout } = await operator.dcosctl(['check', 'members-can-lead', '--json'], { timeout: 240 })

    expect(stdout).toMatch(/the certificate that zk2 has read at its start expires at/)
    expect(stdout).not.toMatch(/TLS not tried|TLS from|certificate of zk|not read/)
  })

  test("check says so if it can't tell when a certificate ends", async () => {
    const keytool = (await onNode(site.lab, 'zk2', 'readlink -f /usr/bin/keytool')).trim()
    await onNode(site.lab, 'zk2', `chmod -x ${keytool}`)

    const { exit, stdout } = await operator.dcosctl(['check', 'members-can-lead', '--json'], { timeout: 240 })
    await onNode(site.lab, 'zk2', `chmod +x ${keytool}`)

    expect(stdout).toContain("keytool could not read the certificate's expiry date on zk2")
    expect(JSON.parse(stdout).checks).toMatchObject([{ healthy: false, unknown: true, severity: 'note' }])
    expect(exit).toBe(3)
  })

  test.each([
    ['foreign', /TLS from zk2 to zk[13] fails/],
    ['expired', /the certificate of zk2 has expired/],
  ])('no member stops with a certificate that is %s', async (store, says) => {
    const pid = await onNode(site.lab, 'zk2', 'pgrep -f QuorumPeerMai[n]')
    await putOnZk2(store)

    const said = await expectPauseAt(operator, 'members/zk2/can-lead', restart('zk2'))
    await operator.dcosctl(abandon)

    expect(unwrap(said)).toMatch(says)
    expect(said).not.toContain('open"')
    expect(await onNode(site.lab, 'zk2', 'pgrep -f QuorumPeerMai[n]')).toBe(pid)
  })

  test('it restarts with a renewed one', async () => {
    await putOnZk2('good')

    expect(unwrap(await runToEnd(operator, ...restart('zk2'), '--verbose'))).toContain('(tried on 3 members)')
  })
})
