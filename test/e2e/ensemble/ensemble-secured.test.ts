// @module-tag extended
// One real ensemble that is secured step by step: an ACL on /, then required SASL, then mutual TLS alone.
import { appendFileSync, cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parseDocument } from 'yaml'
import { until } from '../../lab/deadline.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { home, zkCli } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { ensureJarsForTls } from '../../lab/zookeeper-releases.ts'
import { makeCertificate } from '../../utils/certificates.ts'
import { unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { openSite, restoreAll, succeeds } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'

const names = ['zk1', 'zk2', 'zk3']
const password = 'sasl-secret-of-the-lab'
const jaas = `Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_kafka="${password}"; };
Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="kafka" password="${password}"; };`

describe('a secured ensemble', unless(labUnavailable({ s3: false })), () => {
  test('is backed up and restored, with a login and without', async () => {
    const [site, folder] = [await openSite(3), scratch()]
    onTestFinished(() => site.close())
    const { lab } = site
    const settings = [
      'autopurge.purgeInterval=1',
      'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    ]
    const useJaas = '-Djava.security.auth.login.config=/etc/jaas.conf'
    for (const name of names) await onNode(lab, name, `echo '${jaas}' >/etc/jaas.conf`)
    const ensemble = await startEnsemble(lab, names, { settings, javaOptions: [useJaas] })
    const operator = await site.operatorFor('zk1')

    let clientOptions = ''
    /** Types commands into ZooKeeper's own client, as the SASL user. */
    const asKafka = (...commands: readonly string[]) =>
      onNode(
        lab,
        'zk1',
        `printf '%s\\n' ${commands.map(line => `'${line}'`).join(' ')} quit | ${zkCli(ensemble.layout, lab.node('zk1')).replace('java ', `java ${useJaas} -Dzookeeper.fips-mode=false ${clientOptions} `)} -waitforconnection 2>&1 || :`,
      )
    async function type(command: string) {
      const { exit, stdout, stderr } = await operator.dcosctl(command.split(' '), { timeout: 240 })
      if (process.env.SHOW_OUTPUT) console.log(`$ dcosctl ${command}\n${stdout}${stderr}[${exit}]`)
      return { exit, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') }
    }
    const says = (exit: number, text: string | RegExp) => ({ exit, text: expect.stringMatching(text) })
    function setInClusterFile(key: string, value: unknown): void {
      const document = parseDocument(readFileSync(operator.configPath, 'utf8'))
      if (value === undefined) document.deleteIn(key.split('.'))
      else document.setIn(key.split('.'), value)
      writeFileSync(operator.configPath, String(document))
    }
    async function loseAndRestore(...command: readonly string[]): Promise<void> {
      expect(await asKafka('delete /app/a', 'get /app/a')).toContain('Node does not exist')
      expect(await type(command.join(' '))).toMatchObject({ exit: 0, text: expect.not.stringContaining('Warning') })
      expect(await asKafka('get /app/a', 'getAcl /app/a')).toMatch(/precious[\s\S]*'sasl,'kafka/)
    }
    const restorePath = 'restore latest --only path:/app --confirm lab'
    setInClusterFile('zookeeper.auth', undefined)

    // The ACL that Kafka's ZkSecurityMigrator sets.
    await asKafka('create /app', 'create /app/a precious sasl:kafka:cdrwa', 'setAcl / sasl:kafka:cdrwa,world:anyone:r')
    expect(await type('check backup-possible')).toEqual(says(0, /lock on the disks.*NoAuth/))
    expect(await type('backup')).toEqual({ exit: 0, text: '' })
    expect(await asKafka('ls /')).toContain('[app, zookeeper]')
    await loseAndRestore(...restoreAll('latest'))

    await ensemble.stop()
    for (const name of names) await onNode(lab, name, `echo sessionRequireClientSASLAuth=true >>${home}/conf/zoo.cfg`)
    await ensemble.start()
    await ensemble.untilServing()
    expect(await type('backup')).toEqual({ exit: 0, text: '' })
    expect(await type('check --fail-on warning')).toEqual(says(0, /lock on the disks.*requires a login/))
    expect(await type('status')).toMatchObject({ exit: 0 })
    expect(await type('backup prune')).toMatchObject({ exit: 0 })
    expect(await type(restorePath)).toEqual(says(10, /requires a login.*Kerberos is not supported/))
    await loseAndRestore(...restoreAll('latest'))

    const ca = makeCertificate(folder, 'ca')
    const client = makeCertificate(folder, 'client', ca)
    const stores = ['keyStore.location=/etc/server.pem', 'trustStore.location=/etc/ca.pem']
    await ensemble.stop()
    for (const name of names) {
      const { disk } = lab.node(name)
      cpSync(ensureJarsForTls(), join(disk, home, 'lib'), { recursive: true })
      writeFileSync(join(disk, 'etc/server.pem'), readFileSync(makeCertificate(folder, name, ca, `DNS:${name}`).both))
      writeFileSync(join(disk, 'etc/ca.pem'), readFileSync(ca.cert))
      const lines = [
        'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
        ...stores.map(line => `ssl.${line}`),
      ]
      appendFileSync(join(disk, home, 'conf/zoo.cfg'), `${lines.join('\n')}\n`)
      await onNode(lab, name, `sed -i s/^clientPort=/secureClientPort=/ ${home}/conf/zoo.cfg`)
    }
    await ensemble.start()
    clientOptions = [
      'client.secure=true',
      'ssl.hostnameVerification=false',
      'clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty',
      ...stores.map(line => `ssl.${line}`),
    ]
      .map(option => `-Dzookeeper.${option}`)
      .join(' ')

    const passwordFile = join(folder, 'password')
    writeFileSync(passwordFile, password)
    const { user, identityFile, knownHostsFile } = lab.description.ssh
    const newFile = join(folder, 'new.yaml')
    const init = `init --zookeeper ${lab.node('zk1').address} --user ${user} --ssh-key ${identityFile} --known-hosts ${knownHostsFile} --config ${newFile}`
    expect(await type(init)).toEqual(says(10, /only with TLS.*--tls-ca/))
    const flags = `--tls-ca ${ca.cert} --tls-cert ${client.cert} --tls-key ${client.key} --sasl-user kafka --sasl-password-file ${passwordFile}`
    expect(await type(`${init} ${flags}`)).toMatchObject({ exit: 0 })
    await until(
      'ZooKeeper serves',
      90,
      async () => (await type(`check zookeeper-quorum --config ${newFile}`)).exit === 0,
      500,
    )

    expect(await type('check')).toEqual(says(3, /takes only TLS.*Try this: \* add to the cluster file/))
    setInClusterFile('zookeeper.tls', { ca: ca.cert })
    expect(await type('backup')).toEqual(says(0, /could not be asked over TLS/))
    expect(await type(restoreAll('latest').join(' '))).toEqual(says(10, /refused the TLS connection/))

    setInClusterFile('zookeeper', parseDocument(readFileSync(newFile, 'utf8')).toJS().zookeeper)
    await loseAndRestore(...restoreAll('latest'))
    const restart = 'node restart zk2 --reason test --confirm lab'
    expect(await type(`${restart} --verbose`)).toEqual(says(0, /\(tried on zk2\).*nothing has changed/))
    await onNode(lab, 'zk2', 'mv /etc/server.pem /etc/moved.pem')
    expect(await type(restart)).toEqual(says(20, /in a trial on zk2.*server.pem/))
    await onNode(lab, 'zk2', 'mv /etc/moved.pem /etc/server.pem')
    await succeeds(operator, 'run', 'resume')
    expect(await type('check --fail-on warning')).toEqual(says(0, /under the lock in ZooKeeper/))
    for (const command of [
      'status',
      'backup --way api',
      'backup',
      'backup diff latest',
      'backup verify --drill-on zk3',
    ])
      expect(await type(command), command).toMatchObject({ exit: 0 })
    await loseAndRestore(restorePath)

    await succeeds(operator, 'backup', 'extract', 'latest', '--to', join(folder, 'out'))
    const secrets = [password, readFileSync(client.key, 'utf8').split('\n')[1] ?? '']
    const kept = [join(folder, 'out'), operator.stateHome].flatMap(top =>
      readdirSync(top, { recursive: true, encoding: 'utf8' }).map(name => join(top, name)),
    )
    const text = kept.flatMap(path => (statSync(path).isFile() ? readFileSync(path, 'utf8') : [])).join('\n')
    expect(text).toContain(passwordFile)
    for (const secret of secrets) expect(text.includes(secret)).toBe(false)
  })
})
