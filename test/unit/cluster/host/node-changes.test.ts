// @module-tag slow
// What is recorded of a node, and what is said when it changes. The real script runs in a folder for each node.
import { chmodSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { openNodeFactsSource } from '../../../../src/backup/objects/node-files.ts'
import { findNodeChanges } from '../../../../src/cluster/discovery/nodes/node-changes.ts'
import { readNodeRecords, recordNodeFacts } from '../../../../src/cluster/discovery/nodes/node-records.ts'
import { buildFirewallRuleRemoval } from '../../../../src/cluster/host/fact-changes.ts'
import { parseNodeFacts } from '../../../../src/cluster/host/node-facts.ts'
import { addChangesToCauses, findChangesOfSickNodes } from '../../../../src/health/causes/clues.ts'
import { formatCauseLines } from '../../../../src/health/causes/format-causes.ts'
import { reportNodeChanges } from '../../../../src/operations/nodes/diff-node.ts'
import { withNodeFactsRecorded } from '../../../../src/runs/actions.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import fc from '../../../utils/fast-check.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeHost } from './fake-host.ts'

function master() {
  const host = fakeHost({
    'etc/mesosphere/roles/master': '',
    'var/lib/dcos/exhibitor/zookeeper/snapshot/version-2/snapshot.0': '',
    'var/lib/dcos/exhibitor/conf/zoo.cfg': '#today\ntickTime=2000\nssl.keyStore.password=swordfish\n',
    'unit.conf': '[Service]\nLimitNOFILE=16384\nEnvironment="JAVA_OPTS=-Dkey=tunafish -Xmx1g" TZ=UTC\n',
    'vendor.env': 'MESOS_QUORUM=2\nMESOS_ZK=zk://ann:letmein@m1\nKEY="\nc2VjcmV0a2V5bWF0ZXJpYWw=\n"\n',
  })
  // systemd 219 prints the name of the list without its last letter.
  const files = ['vendor.env', 'own.env']
    .map(name => `EnvironmentFile=${host.root}/${name} (ignore_errors=yes)\n`)
    .join('')
  const setState = (state: string) =>
    host.prints(
      'systemctl',
      `${files}Id=dcos-mesos-master.service\nActiveState=${state}\nDropInPaths=${host.root}/unit.conf\n`,
      'show',
    )
  setState('active')
  host.prints(
    'ss',
    [2181, 5050, 8080, 40000]
      .map(port => `LISTEN 0 50 *:${port} *:* users:(("java",pid=${process.pid},fd=5))\n`)
      .join(''),
  )
  // The test's own process stands for the services, and is in none of their units.
  const run = (script: string) => host.run(script.replace(' || pid=\n', '\n')).replaceAll(host.root, '')
  return { ...host, run, setState }
}

function cluster() {
  const { ctx, node } = fakeContext()
  const machines = { m1: master(), m2: master(), m3: master() }
  const stateFolder = scratch()
  const host = async (name: string) => {
    if (!node(name).reachable) throw new Error('no route')
    const run = async (script: string) => ({ exit: 0, stdout: machines[name as 'm1'].run(script), stderr: '' })
    return { ...node(name).host, run }
  }
  const opened = { ...ctx, stateFolder, hosts: { ...ctx.hosts, host } }
  const diff = async (name: string, peer?: string) => (await reportNodeChanges(opened, name, peer)).text
  return { ...machines, node, ctx: opened, diff, folder: join(stateFolder, 'nodes') }
}

const rule = '-A INPUT ! -i lo -p tcp --dport 5051 -j REJECT'
const backUp = (ctx: ReturnType<typeof cluster>['ctx']) =>
  openNodeFactsSource(
    ctx,
    { name: 'f', what: 'node-facts', from: 'm1', orElse: ['m2'] },
    new AbortController().signal,
    'run',
  )

test('a record is private, and neither it nor its copy in the backup has a value that may be secret', async () => {
  const { ctx, folder } = cluster()

  const copy = await text((await backUp(ctx)).plain)

  for (const stored of [copy, readFileSync(join(folder, 'm1.json'), 'utf8')]) {
    expect(stored).toContain('MESOS_ZK of dcos-mesos-master')
    expect(stored).not.toMatch(/swordfish|tunafish|letmein|c2VjcmV0/)
    expect(stored).not.toContain(readFileSync(join(folder, '.key'), 'utf8'))
  }
  expect(['', '.key', 'm1.json'].map(name => statSync(join(folder, name)).mode & 0o777)).toEqual([0o700, 0o600, 0o600])
})

test('a backup does not fail for a node that is silent, or a state folder that is unusable', async () => {
  const { ctx, node, folder } = cluster()
  node('m2').reachable = false
  expect((await backUp(ctx)).content()).toEqual({ kind: 'node-facts', nodes: ['m1'] })

  rmSync(folder, { recursive: true })
  writeFileSync(folder, 'a file')
  expect((await backUp(ctx)).content()).toMatchObject({ kind: 'node-facts' })
})

test('changes are listed, the most telling first, and hidden values only as changed', async () => {
  const { ctx, m1, diff } = cluster()
  await recordNodeFacts(ctx, 'm1')
  expect(await diff('m1')).toMatch(/^m1 has no difference from its healthy record of 20/)

  m1.write('own.env', 'MESOS_QUORUM="5"\nMESOS_ZK=zk://ann:other@m1\n')
  m1.prints('iptables-save', `*filter\n:INPUT ACCEPT [1:2]\n${rule}\n-A DOCKER -j DROP\nCOMMIT\n`)
  chmodSync(join(m1.root, 'var/lib/dcos/exhibitor/zookeeper/snapshot/version-2/snapshot.0'), 0o400)
  chmodSync(join(m1.root, 'var/lib/dcos/exhibitor/zookeeper/snapshot'), 0o700)

  expect((await diff('m1')).replaceAll('\n    ', ' ').split('\n').slice(1)).toEqual([
    `  new: iptables ${rule}`,
    expect.stringMatching(/mode of .*snapshot: 700, with files that are not writable, was 7\d\d$/),
    '  MESOS_QUORUM of dcos-mesos-master: 5, was 2 (/own.env)',
    '  MESOS_ZK of dcos-mesos-master has changed (/own.env)',
  ])
})

test('keys of zoo.cfg count with a colon or a space, as Java reads them', async () => {
  const { ctx, m1, diff } = cluster()
  await recordNodeFacts(ctx, 'm1')

  m1.write('var/lib/dcos/exhibitor/conf/zoo.cfg', 'tickTime: 3000\ninitLimit 7\nssl.keyStore.password = swordfish\n')

  const said = await diff('m1')
  expect(said).toMatch(/tickTime.*3000, was 2000/)
  expect(said).toMatch(/initLimit.*7/)
  expect(said).not.toContain('password')
})

test('a program that now leads elsewhere is a change', async () => {
  const { ctx, m1, diff } = cluster()
  await recordNodeFacts(ctx, 'm1')

  m1.write('bin/java', '')

  expect(await diff('m1')).toContain('program java: /bin/java, was ')
})

test('a sick node does not replace its healthy record', async () => {
  const { ctx, m1 } = cluster()
  await recordNodeFacts(ctx, 'm1')
  m1.write('own.env', 'MESOS_QUORUM=5\n')
  m1.setState('activating')

  await recordNodeFacts(ctx, 'm1')

  expect(await readNodeRecords(ctx, 'm1')).toMatchObject([{ isHealthy: true }])
})

test('a fault that is older than the record is found by a healthy peer, or else by the record before', async () => {
  const { ctx, m1, m2, m3 } = cluster()
  await recordNodeFacts(ctx, 'm1')
  m1.write('own.env', 'MESOS_QUORUM=5\n')
  await recordNodeFacts(ctx, 'm1')
  m2.setState('failed')
  expect(await findNodeChanges(ctx, 'm1')).toMatchObject({ peer: 'm3', changes: [{ before: '2', after: '5' }] })

  m3.write('own.env', 'MESOS_QUORUM=5\n')
  expect(await findNodeChanges(ctx, 'm1')).toMatchObject({ peer: null, changes: [{ before: '2', after: '5' }] })
})

test('looking writes nothing, and a lost key makes no hidden value look changed', async () => {
  const { ctx, diff, folder } = cluster()
  expect(await diff('m1')).toBe('m1 has no difference from m2.')
  expect(existsSync(folder)).toBe(false)

  await recordNodeFacts(ctx, 'm1')
  rmSync(join(folder, '.key'))
  expect(await diff('m1')).toContain('no difference')
})

test('the cause gets at most five lines, and a change on several nodes is said once', async () => {
  const { ctx, m1, m2 } = cluster()
  for (const name of ['m1', 'm2']) await recordNodeFacts(ctx, name)
  for (const machine of [m1, m2]) machine.prints('iptables-save', `*filter\n${rule}\n`)
  m1.write('own.env', [...'ABCDEFG'].map(name => `${name}=1\n`).join(''))
  const causes = [
    { id: 'hung', nodes: ['m1'], message: 'It hangs.', next: ['restart it'], explains: ['mesos:m1' as const] },
  ]

  const extended = addChangesToCauses(causes, await findChangesOfSickNodes(ctx, causes, ['m1', 'm2']))

  const [message, heading, ...changes] = formatCauseLines(extended)
  expect([message, heading]).toEqual(['It hangs.', 'Changes that may or may not be the cause:'])
  expect(changes[0]).toMatch(/^ {2}m1 and m2, since 20.* UTC: new: iptables -A INPUT/)
  expect(changes.length).toBeLessThanOrEqual(5)
  expect(extended[0]?.next).toEqual([
    `if that rule is a mistake, remove it:  dcosctl node exec m1 m2 --sudo -- iptables ${rule.replace('-A', '-D')}`,
    'restart it',
    'see all that has changed:  dcosctl node diff m1',
  ])
})

test('a rule from a node becomes a command only if it has plain words', () => {
  const removal = (name: string) => buildFirewallRuleRemoval({ kind: 'firewall', name, before: null, after: '' })

  expect(removal('iptables -t raw -A OUTPUT -j DROP')).toBe('iptables -t raw -D OUTPUT -j DROP')
  expect(removal('iptables -A INPUT -m comment --comment "$(reboot)" -j DROP')).toBeUndefined()
  expect(removal('iptables -A INPUT -j ACCEPT')).toBeUndefined()
})

test('a node is recorded before a step changes it', async () => {
  const { ctx, m1 } = cluster()
  const perform = async () => {
    m1.write('own.env', 'MESOS_QUORUM=5\n')
    return 'done'
  }
  const handler = withNodeFactsRecorded({ probe: async () => 'absent', perform })

  await handler.perform({ type: 'restart-node', node: 'm1', role: 'master' }, ctx, stepContextOf())

  expect(await findNodeChanges(ctx, 'm1')).toMatchObject({ peer: null, changes: [{ after: '5' }] })
})

test('whatever a node prints, its facts are short, and other variables are hidden', async () => {
  const key = fc.constantFrom(
    ...'service limit unit file setting variable listener running iptables nft route mount owner line myid zoo package'.split(
      ' ',
    ),
  )
  const value = fc.oneof(
    fc.string({ maxLength: 800 }),
    fc.constantFrom('TOKEN=s3cr3t', 'Environment=A=s3cr3t', 'constructor:1', '/a/|root'),
  )
  await fc.assert(
    fc.property(fc.array(fc.tuple(key, value)), lines => {
      const output = [...lines.map(line => line.join('=')), 'complete=yes'].join('\n')
      for (const fact of parseNodeFacts(output, '10.0.0.1', () => 'HMAC')?.facts ?? []) {
        expect(Math.max(fact.name.length, fact.value.length)).toBeLessThanOrEqual(300)
        if (fact.kind === 'setting' && fact.name !== 'myid') expect(fact.value).not.toContain('s3cr3t')
      }
    }),
  )
})
