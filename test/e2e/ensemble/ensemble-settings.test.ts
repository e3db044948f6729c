// @module-tag extended
// Real ensembles with settings that change what dcosctl has to do.
import { readFileSync } from 'node:fs'
import { describe, expect, onTestFinished, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { type LayoutOptions, zkCli } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, restoreAll, succeeds } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'

const config = '/opt/zookeeper/conf/zoo.cfg'
const addToUnit = (line: string) => `mkdir -p /etc/systemd/system/zookeeper.service.d
  printf '[Service]\\n%s\\n' '${line}' >/etc/systemd/system/zookeeper.service.d/more.conf`

/** Starts servers, and restarts them after `change` has run as root on each host. */
async function start(size: number, layout: LayoutOptions, change = '', serving = size) {
  const site = await openSite(size)
  onTestFinished(() => site.close())
  const names = site.lab.description.nodes.map(({ name }) => name)
  const settings = ['autopurge.purgeInterval=1', ...(layout.settings ?? [])]
  const ensemble = await startEnsemble(site.lab, names, { ...layout, settings })
  const script = `systemctl stop zookeeper\n${change}\nsystemctl daemon-reload; systemctl start zookeeper`
  if (change) await Promise.all(names.map(name => onNode(site.lab, name, script)))
  const countServing = async () => (await Promise.all(names.map(name => ensemble.modeOf(name)))).filter(Boolean).length
  await until('ZooKeeper serves', 120, async () => (await countServing()) === serving, 500)
  return { site, ensemble }
}

async function type(operator: Operator, command: string) {
  const { exit, stdout, stderr } = await operator.dcosctl(command.split(' '), { timeout: 240 })
  if (process.env.SHOW_OUTPUT) console.log(`$ dcosctl ${command}\n${stdout}${stderr}`)
  return { exit, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') }
}

describe('an ensemble', unless(labUnavailable({ s3: false })), () => {
  test('whose leader takes no clients is healthy, backed up, restored and rebuilt', async () => {
    const { site, ensemble } = await start(3, {}, `echo leaderServes=no >>${config}`, 2)
    const operator = await site.operatorFor('zk1')

    expect(await type(operator, 'check --fail-on warning')).toMatchObject({ exit: 0 })
    expect((await type(operator, 'status')).text).toMatch(/^lab .* leader /)
    for (const way of ['api', 'files']) await succeeds(operator, 'backup', '--way', way)
    await succeeds(operator, ...restoreAll('latest'))
    const modes = await Promise.all(ensemble.names.map(name => ensemble.modeOf(name)))
    const follower = ensemble.names[modes.indexOf('follower')] ?? ''
    await succeeds(operator, 'restore', '--only', 'zookeeper', '--node', follower, '--confirm', 'lab')
  })

  test('with weights has a member that may not fail, and that is not rebuilt', async () => {
    const { site, ensemble } = await start(3, { settings: ['group.1=1:2:3', 'weight.1=3'] })
    const operator = await site.operatorFor('zk1')

    expect((await type(operator, 'check number-of-voters')).text).toContain('zk1 may not fail')
    expect((await type(operator, 'restore --only zookeeper --node zk1 --plan')).text).toContain('others have no quorum')
    await ensemble.stop(['zk2', 'zk3'])
    await ensemble.untilServing(['zk1'])
    expect(await type(operator, 'backup')).toMatchObject({ text: expect.not.stringContaining('quorum') })
    expect((await type(operator, 'backup list')).text).toContain(operator.runs().at(-1))
  })

  test('whose members talk over IPv6 is backed up and restored', async () => {
    const addresses = `ip -6 addr replace fd77::$(cat /var/lib/zookeeper/myid)/64 dev eth0 nodad
      sed -i -E 's/^(server.([0-9]))=zk./\\1=[fd77::\\2]/' ${config}`
    const { site } = await start(3, {}, addresses)

    await expect(site.operatorFor('zk1')).rejects.toThrow(/fd77::2[\s\S]*\/etc\/hosts/)
    await onNode(site.lab, 'zk1', 'for id in 1 2 3; do echo fd77::$id zk$id; done >>/etc/hosts')
    const operator = await site.operatorFor('zk1')

    expect(readFileSync(operator.configPath, 'utf8')).toContain('fd77::2')
    await succeeds(operator, 'check')
    await succeeds(operator, 'backup')
    await succeeds(operator, ...restoreAll('latest'))
  })

  test('with a comment behind a path is told that it is part of the path', async () => {
    const { site } = await start(
      1,
      {},
      `echo 'dataLogDir=/var/lib/zookeeper/logs # fast' >>${config}; rm -r /var/lib/zookeeper/version-2`,
    )

    await expect(site.operatorFor('zk1')).rejects.toThrow(/logs\s+#\s+fast"[\s\S]*a\s+comment\s+behind/)
  })

  test('with its data in a private /tmp is backed up through its port', async () => {
    const stale = `cp -a /var/lib/zookeeper /tmp/; sed -i s,/var/lib/,/tmp/, ${config}`
    const { site } = await start(1, {}, `${stale}; ${addToUnit('PrivateTmp=yes')}`)
    const operator = await site.operatorFor('zk1')

    expect((await type(operator, 'backup')).text).toMatch(
      /PrivateTmp.* its \/tmp\/zookeeper .*dcosctl backup --way api/,
    )
    await succeeds(operator, 'backup', '--way', 'api')
  })

  test('with its data behind a bind mount is neither copied nor restored while it is stopped', async () => {
    const { site, ensemble } = await start(1, {})
    const operator = await site.operatorFor('zk1')
    await succeeds(operator, 'backup')
    await ensemble.stop()
    await onNode(
      site.lab,
      'zk1',
      `mkdir /srv/real; ${addToUnit('BindPaths=/srv/real:/var/lib/zookeeper')}; systemctl daemon-reload`,
    )

    for (const command of ['backup', restoreAll('latest').join(' ')])
      expect(await type(operator, command)).toMatchObject({ exit: 10, text: expect.stringContaining('private mounts') })
  })

  test('whose jute.maxbuffer is raised in a variable is not told to raise it', async () => {
    const { site, ensemble } = await start(1, {}, addToUnit('Environment=JAVA_TOOL_OPTIONS=-Djute.maxbuffer=0x9fffff'))
    const operator = await site.operatorFor('zk1')
    const client = `JAVA_TOOL_OPTIONS=-Djute.maxbuffer=9000000 ${zkCli(ensemble.layout, site.lab.node('zk1'))}`
    await onNode(
      site.lab,
      'zk1',
      `{ printf 'create /big '; head -c 2000000 /dev/zero | tr '\\0' x; echo; } | ${client} >/dev/null`,
    )
    await succeeds(operator, 'backup')

    expect(
      await succeeds(operator, 'restore', 'latest', '--only', 'path:/big', '--into', '/copy', '--plan'),
    ).not.toContain('jute')
    await succeeds(operator, ...restoreAll('latest'))
  })

  test('that the login user runs needs no sudo for checks and backups', async () => {
    const { site } = await start(3, { user: 'core' })
    for (const { name } of site.lab.description.nodes) await onNode(site.lab, name, 'mv /usr/bin/sudo /usr/bin/gone')
    const operator = await site.operatorFor('zk1')

    for (const command of [
      'check --fail-on warning',
      'backup --way api',
      'backup',
      'node diff zk1',
      'check zookeeper-same-trees',
    ])
      expect(await type(operator, command), command).toMatchObject({
        exit: 0,
        text: expect.not.stringContaining('sudo'),
      })
    expect(JSON.parse(await succeeds(operator, 'status', '--json')).causes).toEqual([])
    expect((await type(operator, 'restore latest --only zookeeper --plan')).text).toContain('which needs sudo')
    for (const name of ['zk2', 'zk3']) await onNode(site.lab, name, 'systemctl stop zookeeper')
    await succeeds(operator, 'backup')
    expect((await type(operator, 'backup show latest')).text).toMatch(/Taken without a lock.*the disks needs sudo/)
  })
})
