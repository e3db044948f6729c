// @module-tag extended
// The releases that Apache maintains, with TLS and SASL, while a client counts its writes.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parseDocument } from 'yaml'
import { archivesUnavailable } from '../../lab/archive/archive.ts'
import { startCounter } from '../../lab/counter/counter.ts'
import { Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { home, type LayoutOptions } from '../../lab/ensemble/layout.ts'
import { type Lab, labUnavailable } from '../../lab/lab.ts'
import { makeCertificate } from '../../utils/certificates.ts'
import { unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { openSite, succeeds } from '../helpers/ensemble-site.ts'
import { confirm, runToEnd, steadySeconds, upgradeTo } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { superUserSetting } from '../helpers/membership.ts'
import type { Operator } from '../helpers/operator.ts'

const firstNames = ['zk1', 'zk2', 'zk3']
const password = 'sasl-secret-of-the-lab'
const digestModule = 'org.apache.zookeeper.server.auth.DigestLoginModule required'
const jaas = `Server { ${digestModule} user_app="${password}"; };
QuorumServer { ${digestModule} user_member="${password}"; };
QuorumLearner { ${digestModule} username="member" password="${password}"; };
`

const securedLayout = {
  archive: 'link',
  javaOptions: ['-Djava.security.auth.login.config=/etc/jaas.conf'],
  settings: [
    'forceSync=no',
    'autopurge.purgeInterval=1',
    'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    ...['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(key => `quorum.auth.${key}=true`),
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    'sslQuorum=true',
    ...['ssl', 'ssl.quorum'].flatMap(prefix => [
      `${prefix}.keyStore.location=/etc/server.pem`,
      `${prefix}.trustStore.location=/etc/ca.pem`,
    ]),
  ],
} satisfies LayoutOptions

/** Gives every host its certificate and the JAAS file. Returns the files with which dcosctl logs in. */
function installSecrets(lab: Lab) {
  const folder = scratch()
  const ca = makeCertificate(folder, 'ca')
  for (const { name, address } of lab.description.nodes) {
    const { disk } = lab.node(name)
    const { both } = makeCertificate(folder, name, ca, `DNS:${name},IP:${address}`)
    writeFileSync(join(disk, 'etc/server.pem'), readFileSync(both))
    writeFileSync(join(disk, 'etc/ca.pem'), readFileSync(ca.cert))
    writeFileSync(join(disk, 'etc/jaas.conf'), jaas)
  }
  const passwordFile = join(folder, 'password')
  writeFileSync(passwordFile, password, { mode: 0o600 })
  return { ca, client: makeCertificate(folder, 'client', ca), passwordFile }
}

/** Lets the operator use the TLS port and a SASL login, with the entries that `init` writes for them. */
async function switchToTls(lab: Lab, operator: Operator, secrets: ReturnType<typeof installSecrets>): Promise<void> {
  const { ca, client, passwordFile } = secrets
  const { user, identityFile, knownHostsFile } = lab.description.ssh
  const newFile = join(scratch(), 'new.yaml')
  await succeeds(
    operator,
    ...['init', '--zookeeper', lab.node('zk1').address, '--config', newFile],
    ...['--user', user, '--ssh-key', identityFile, '--known-hosts', knownHostsFile],
    ...['--tls-ca', ca.cert, '--tls-cert', client.cert, '--tls-key', client.key],
    ...['--sasl-user', 'app', '--sasl-password-file', passwordFile],
  )
  const { members, zookeeper } = parseDocument(readFileSync(newFile, 'utf8')).toJS()
  const clusterFile = parseDocument(readFileSync(operator.configPath, 'utf8'))
  clusterFile.set('members', members)
  clusterFile.setIn(['zookeeper', 'tls'], zookeeper.tls)
  clusterFile.setIn(['zookeeper', 'sasl'], zookeeper.sasl)
  writeFileSync(operator.configPath, String(clusterFile))
  expect(String(clusterFile)).toContain('clientPort: 2281')
}

/** Asks each port as its clients do. */
async function expectPortsAnswer(lab: Lab, names: readonly string[], { hasAdminServer = true } = {}): Promise<void> {
  const tlsClient = 'openssl s_client -quiet -cert /etc/server.pem -CAfile /etc/ca.pem -verify_return_error -connect'
  for (const name of names) {
    const answers = await onNode(
      lab,
      name,
      `bash -c 'exec 3<>/dev/tcp/${name}/2181 && echo srvr >&3 && cat <&3'
      echo srvr | ${tlsClient} ${name}:2281 2>&1
      curl -s http://${name}:8080/commands/ruok || :`,
    )
    expect(answers.match(/^Mode: (leader|follower)/gm), `${name}: ${answers}`).toHaveLength(2)
    expect(answers.includes('"command" : "ruok"'), `${name}: ${answers}`).toBe(hasAdminServer)
  }
}

const reason = ['--reason', 'a test', ...confirm]

describe('ZooKeeper', unless(labUnavailable({ s3: false }) ?? archivesUnavailable('3.8.8', '3.9.7', '3.10.0')), () => {
  test('goes from 3.8.8 to 3.10.0, gets a new member, and goes back to 3.9.7', { timeout: 1_500_000 }, async () => {
    const site = await openSite(4, { steadySeconds })
    onTestFinished(() => site.close())
    const { lab } = site
    const secrets = installSecrets(lab)
    const settings = [...securedLayout.settings, 'secureClientPort=2281']
    const first = await startEnsemble(lab, firstNames, { ...securedLayout, version: '3.8.8', settings })
    const allHosts = new Ensemble(lab, [...firstNames, 'zk4'], first.layout)
    const [operator, counter] = await Promise.all([site.operatorFor('zk1'), startCounter(allHosts, 'zk1', firstNames)])
    await switchToTls(lab, operator, secrets)

    async function expectUnharmed(versions: Readonly<Record<string, string>>): Promise<void> {
      const report = await counter.report(Object.keys(versions))
      console.log(`${report.acknowledged} writes, longest gap ${report.longestOutageMs} ms`)
      expect(report).toMatchObject({ lost: [], expiredSessions: 0, versions })
      await expectPortsAnswer(lab, Object.keys(versions))
    }

    await runToEnd(operator, ...upgradeTo('3.9.7'))
    await expectUnharmed({ zk1: '3.9.7', zk2: '3.9.7', zk3: '3.9.7' })

    await runToEnd(operator, ...upgradeTo('3.10.0'))
    const upgradeRun = operator.runs().at(-1) ?? ''
    await expectUnharmed({ zk1: '3.10.0', zk2: '3.10.0', zk3: '3.10.0' })

    const replacement = ['--with', lab.node('zk4').address, '--accept', 'connected-clients']
    await runToEnd(operator, 'node', 'replace', 'zk3', ...replacement, ...reason)
    await expectUnharmed({ zk1: '3.10.0', zk2: '3.10.0', zk4: '3.10.0' })
    await succeeds(operator, 'backup')

    // The new member has no old programs.
    expect(await runToEnd(operator, 'run', 'rollback', upgradeRun, ...confirm)).toContain('Still on 3.10.0')
    await expectUnharmed({ zk1: '3.9.7', zk2: '3.9.7', zk4: '3.10.0' })
  })

  test("keeps the TLS ports of 3.10's lines through a reconfig", { timeout: 900_000 }, async () => {
    const site = await openSite(4)
    onTestFinished(() => site.close())
    const { lab } = site
    const secrets = installSecrets(lab)
    const settings = [...securedLayout.settings, superUserSetting, 'fips-mode=false']
    const first = await startEnsemble(lab, firstNames, { ...securedLayout, version: '3.10.0', dynamic: true, settings })
    await first.stop()
    for (const name of firstNames) await onNode(lab, name, `sed -i '/^server/s/$/;2281/' ${home}/conf/zoo.cfg.dynamic*`)
    await first.start()
    await first.untilServing()
    const operator = await site.operatorFor('zk1')
    await switchToTls(lab, operator, secrets)

    const said = await runToEnd(operator, 'node', 'replace', 'zk3', '--with', lab.node('zk4').address, ...reason)

    expect(said).not.toContain('Restart zk1')
    await expectPortsAnswer(lab, ['zk1', 'zk2', 'zk4'], { hasAdminServer: false })
    await runToEnd(operator, 'node', 'restart', 'zk4', ...reason)
    await succeeds(operator, 'check', '--fail-on', 'warning')
  })
})
