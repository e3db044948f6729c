// @module-tag extended
// @module-tag rounds
// Real ensembles that look healthy and would fail at the next election, or look broken and are healthy.
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parseDocument } from 'yaml'
import { until } from '../../lab/deadline.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { home, type LayoutOptions } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { ensureJarsForTls } from '../../lab/zookeeper-releases.ts'
import { makeCertificate } from '../../utils/certificates.ts'
import { unless } from '../../utils/needs.ts'
import { chooseOne } from '../../utils/sampling.ts'
import { scratch } from '../../utils/scratch.ts'
import { openSite } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'

const names = ['zk1', 'zk2', 'zk3']
const config = `${home}/conf/zoo.cfg`
const says = (exit: number, text: string | RegExp) => ({ exit, text: expect.stringMatching(text) })
const restart = (nodes: string) => `node restart ${nodes} --reason test --confirm lab`

async function start(layout: LayoutOptions, hosts = 3) {
  const site = await openSite(hosts, { withinSeconds: 20 })
  onTestFinished(() => site.close())
  const { lab } = site
  const ensemble = await startEnsemble(lab, names, layout)
  const operator = await site.operatorFor('zk1')
  const onAll = (script: string) => Promise.all(names.map(name => onNode(lab, name, script)))
  async function type(command: string) {
    const { exit, stdout, stderr } = await operator.dcosctl(command.split(' '), { timeout: 240 })
    return { exit, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') }
  }
  function setInClusterFile(key: string, value: unknown): void {
    const document = parseDocument(readFileSync(operator.configPath, 'utf8'))
    document.setIn(key.split('.'), value)
    writeFileSync(operator.configPath, String(document))
  }
  async function restartWith(lines: readonly string[]): Promise<void> {
    await ensemble.stop()
    for (const name of names) appendFileSync(join(lab.node(name).disk, config), `${lines.join('\n')}\n`)
    await ensemble.start()
    await ensemble.untilServing()
  }
  function installCertificates() {
    const folder = scratch()
    const ca = makeCertificate(folder, 'ca')
    for (const name of names) {
      const { disk } = lab.node(name)
      cpSync(ensureJarsForTls(), join(disk, home, 'lib'), { recursive: true })
      writeFileSync(join(disk, 'etc/server.pem'), readFileSync(makeCertificate(folder, name, ca, `DNS:${name}`).both))
      writeFileSync(join(disk, 'etc/ca.pem'), readFileSync(ca.cert))
    }
    return ca
  }
  return { lab, ensemble, onAll, type, setInClusterFile, restartWith, installCertificates }
}

const stores = ['keyStore.location=/etc/server.pem', 'trustStore.location=/etc/ca.pem']
const quorumSasl = ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(key => `quorum.auth.${key}=true`)
const jaas = `QuorumServer { org.apache.zookeeper.server.auth.DigestLoginModule required user_peer="secret"; };
QuorumLearner { org.apache.zookeeper.server.auth.DigestLoginModule required username="peer" password="secret"; };`

/** Holds the connections that `maxClientCnxns=10` allows to the host and port in its arguments. */
const leak = `const [, , host, port] = process.argv
const hold = () => require(port === '2181' ? 'net' : 'tls').connect({ host, port, rejectUnauthorized: false })
  .on('error', () => {}).on('close', () => setTimeout(hold, 100)).resume()
for (let i = 0; i < 12; i++) hold()`

describe('an ensemble', unless(labUnavailable({ s3: false })), () => {
  test('stops no member while folders, names or ports would fail an election', async () => {
    const { lab, ensemble, onAll, type, setInClusterFile } = await start({ dynamic: true, dataLogDir: '/srv/log' }, 4)
    setInClusterFile('patience.cluster.within', '2s')
    expect(await type('check members-can-lead')).toEqual(says(0, /tried on 3 members $/))

    // Nothing has been written yet, so no server has a log open.
    await onAll('chown root: /srv/log/version-2')
    expect(await type('check')).toEqual(says(3, /can't write to \/srv\/log/))
    expect(await type(restart('zk3'))).toEqual(says(10, /would end at the next write/))
    await onAll('chown zookeeper: /srv/log/version-2')
    expect(await type('backup')).toMatchObject({ exit: 0 })
    await onAll('chown -R root: /var/lib/zookeeper/version-2 /srv/log/version-2')
    expect(await type(restart('zk3'))).toEqual(says(20, /in a trial on zk3.*Cannot write to data directory/))
    const refused = await type('run resume --override start/trial --reason test')
    expect(refused).toEqual(says(20, /zk1, zk2, zk3 can't write to \/var\/lib\/zookeeper\/version-2/))
    expect(await Promise.all(names.map(name => ensemble.modeOf(name)))).not.toContain(undefined)
    const [, advice = ''] = /give it back to zookeeper: dcosctl (.*?) \*/.exec(refused.text) ?? []
    expect(await type(advice)).toMatchObject({ exit: 0 })
    setInClusterFile('patience.cluster.within', '20s')
    expect(await type('run resume')).toMatchObject({ exit: 0 })

    const modes = await Promise.all(names.map(name => ensemble.modeOf(name)))
    const [follower = '', leader = ''] = ['follower', 'leader'].map(mode => names[modes.indexOf(mode)])
    await onNode(lab, follower, `systemd-run -q --unit taken /opt/lab/bin/node -e 'net.createServer().listen(2888)'`)
    await until('it listens', 30, async () => (await onNode(lab, follower, 'ss -ltn')).includes(':2888'))
    expect(await type(restart(leader))).toEqual(says(20, `${follower} needs port 2888 to lead, but node\\S* listens`))
    expect(await type('run abandon --reason test')).toMatchObject({ exit: 0 })
    expect(await type(restart(follower))).toEqual(says(20, /in a trial .* needs port 2888, which another program has/))
    await onNode(lab, follower, 'systemctl stop taken')
    expect(await type('run abandon --reason test')).toMatchObject({ exit: 0 })

    const point = (lines: string) => `hosts=$(sed '${lines}' /etc/hosts); echo "$hosts" >/etc/hosts`
    await onNode(lab, 'zk1', point('/zk3/d'))
    await onNode(lab, 'zk2', point('/zk3/d; s/zk4/zk3/'))
    await onNode(lab, 'zk1', `iptables -I INPUT -p tcp --syn -s ${lab.node('zk3').address} --dport 3888 -j DROP`)
    expect(await type('check')).toEqual(
      says(
        3,
        /on zk1, the name zk3 does not resolve; on zk2, the name zk3 resolves to .*zk3 can't connect to port 3888/,
      ),
    )
  })

  test.for([
    ...chooseOne([
      { version: '3.4.14', secured: 'SASL' },
      { version: '3.8.6', secured: 'SASL' },
    ] as const),
    { version: '3.9.5', secured: 'TLS' },
  ] as const)('of $version with $secured between its members is not harmed by probes', async each => {
    const { lab, ensemble, onAll, type, restartWith, installCertificates } = await start({ version: each.version })
    if (each.secured === 'TLS') {
      installCertificates()
      await restartWith([
        'sslQuorum=true',
        ...['hostnameVerification=false', ...stores].map(line => `ssl.quorum.${line}`),
      ])
    } else {
      await onAll(`echo '${jaas}' >/etc/jaas.conf
        sed -i 's,bin/java ,&-Djava.security.auth.login.config=/etc/jaas.conf ,' /etc/systemd/system/zookeeper.service
        systemctl daemon-reload`)
      await restartWith(quorumSasl)
    }
    const readEpoch = () => onNode(lab, 'zk1', 'cat /var/lib/zookeeper/version-2/currentEpoch')
    const epoch = await readEpoch()

    // A listener gives up after three errors.
    for (let round = 0; round < 4; round++) expect(await type('check members-can-lead')).toEqual(says(0, /3 members $/))

    expect(await readEpoch()).toBe(epoch)
    expect(await type(restart('--members --verbose'))).toEqual(says(0, /\(tried on zk\d, zk\d and zk\d/))
    await ensemble.untilServing()
  })

  test('at maxClientCnxns is asked another way, and is otherwise unknown', async () => {
    const { lab, ensemble, onAll, type, setInClusterFile, restartWith, installCertificates } = await start({})
    const ca = installCertificates()
    const startLeak = async (port: number) => {
      for (const name of names) writeFileSync(join(lab.node(name).disk, 'etc/leak.cjs'), leak)
      await onAll(`systemd-run -q --unit leak /opt/lab/bin/node /etc/leak.cjs $(hostname) ${port}`)
      for (const name of names) await until(`${name} is full`, 30, async () => !(await ensemble.modeOf(name)))
    }
    const usePort = (port: number) => {
      for (const at of names.keys()) setInClusterFile(`members.${at}.clientPort`, port)
    }
    await restartWith([
      'maxClientCnxns=10',
      'secureClientPort=2281',
      'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
      ...['clientAuth=none', ...stores].map(line => `ssl.${line}`),
    ])
    await startLeak(2181)
    expect(await type('check')).toMatchObject({ exit: 0 })
    expect(await type('backup')).toEqual({ exit: 0, text: '' })
    expect(await type(restart('--members --verbose'))).toEqual({ exit: 0, text: expect.not.stringContaining('anyway') })

    await onAll('systemd-run -q --unit leak-tls /opt/lab/bin/node /etc/leak.cjs $(hostname) 2281; sleep 2')
    usePort(2281)
    setInClusterFile('zookeeper.tls', { ca: ca.cert })
    expect(await type('backup --way api')).toMatchObject({ exit: 0 })

    await onAll('systemctl stop leak leak-tls')
    for (const name of names) await onNode(lab, name, `echo secureClientPortAddress=${name} >>${config}`)
    await restartWith([])
    await onAll('systemd-run -q --unit leak-tls /opt/lab/bin/node /etc/leak.cjs $(hostname) 2281; sleep 2')
    expect(await type('check zookeeper-quorum')).toEqual(says(3, /UNKNOWN.*maxClientCnxns/))
    expect(await type('backup')).toEqual(says(10, /can't find out whether ZooKeeper has a quorum.*maxClientCnxns/))
    expect(await type(restart('zk1'))).toEqual(says(10, /maxClientCnxns/))
  })

  test('is backed up, and not changed, while its settings differ from the cluster file', {}, async () => {
    const { lab, ensemble, onAll, type } = await start({}, 4)
    const outOfDate = /The cluster file is out of date.*dcosctl init --zookeeper/
    await onAll(`cp ${config} /root/zoo.cfg`)
    await onNode(lab, 'zk1', `cp -a /var/lib/zookeeper /srv/new; echo dataDir=/srv/new >>${config}`)
    await onNode(lab, 'zk2', `echo clientPort=2182 >>${config}`)
    await onNode(lab, 'zk3', `rm ${config}`)
    expect(await type('backup')).toEqual(says(0, outOfDate))
    expect(await type('check')).toEqual(
      says(0, /zk1: its dataDir is \/srv\/new.*zk2: its clientPort.*zk3: .*can't be read/),
    )
    for (const command of [restart('zk2'), 'restore latest --only zookeeper --confirm lab'])
      expect(await type(command)).toEqual(says(10, outOfDate))

    await onNode(lab, 'zk1', `systemctl restart zookeeper; sleep 1; touch ${config}`)
    await ensemble.untilServing()
    expect(await type('backup')).toEqual(says(3, /lacks files of zk1.*its dataDir is \/srv\/new/))

    const added = await startEnsemble(lab, ['zk4'])
    await Promise.all([added.stop(), ensemble.stop()])
    await onAll(`cat /root/zoo.cfg >${config}; echo server.4=zk4:2888:3888 >>${config}`)
    const lines = [1, 2, 3, 4].map(id => `server.${id}=zk${id}:2888:3888`).join('\n')
    await onNode(lab, 'zk4', `cd /var/lib/zookeeper; rm -r version-2; echo 4 >myid; echo '${lines}' >>${config}`)
    await added.start()
    // Once it has the data, the highest id wins an election.
    await until('zk4 leads', 120, async () => {
      await ensemble.stop()
      await ensemble.start()
      await Promise.all([ensemble.untilServing(), added.untilServing()])
      return (await added.modeOf('zk4')) === 'leader'
    })
    expect(await type('backup')).toEqual(says(0, /4=zk4, not/))
    expect(await type('status')).toEqual({ exit: 0, text: expect.not.stringContaining('Try this') })
    expect(await type(restart('zk1'))).toEqual(says(10, outOfDate))
  })

  test('is checked without sudo', async () => {
    const site = await openSite(3)
    onTestFinished(() => site.close())
    const { lab } = site
    await startEnsemble(lab, names, { user: lab.description.ssh.user })
    const operator = await site.operatorFor('zk1')
    const document = parseDocument(readFileSync(operator.configPath, 'utf8'))
    document.setIn(['ssh', 'sudo'], false)
    writeFileSync(operator.configPath, String(document))
    await onNode(lab, 'zk2', `echo dataLogDir=/srv/new >>${config}`)

    const { exit, stdout } = await operator.dcosctl(['check'])

    expect({ exit, text: stdout.replaceAll(/\s+/g, ' ') }).toEqual(
      says(0, /zk2: its dataLogDir.*tried on 3 members; firewall rules not read, as only root may/),
    )
  })
})
