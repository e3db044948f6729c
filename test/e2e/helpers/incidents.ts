// What wakes somebody at night: how each incident comes about, and how the lab proves that it is over. dcosctl and its operator know nothing of this.
import { execFileSync, spawnSync } from 'node:child_process'
import { globSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { parseDocument } from 'yaml'
import { parseManifest } from '../../../src/store/manifest.ts'
import { until } from '../../lab/deadline.ts'
import type { Lab } from '../../lab/lab.ts'
import { corruptZookeeper } from './corrupt-zookeeper.ts'
import type { Desk } from './desk.ts'
import { appsNow, deleteApp } from './lab-apps.ts'
import { leadersOf, mastersOf, onNode, word } from './lab-cluster.ts'
import type { Person } from './on-call.ts'

export interface Scene {
  readonly lab: Lab
  readonly desk: Desk
  /** The workstation of somebody else, who keeps backups in the same place. */
  colleague(name: string): Desk
  /** From now on nobody can log in there. */
  isLost(name: string): void
}

export interface Incident extends Omit<Person, 'act'> {
  readonly name: string
  /** What the person does otherwise than by typing, once a suggestion asks for it. */
  readonly asked?: readonly { readonly words: RegExp; does(scene: Scene): Promise<unknown> }[]
  /** What the first `dcosctl status` must begin with. */
  readonly cause?: RegExp
  happens(scene: Scene): Promise<unknown>
  /** Asked of the lab itself. */
  isOver(scene: Scene): Promise<boolean>
}

export const program = (file: string) => `/opt/lab/bin/node /opt/lab/repo/test/e2e/programs/${file}`
const everywhere = (lab: Lab, script: string, masters = mastersOf(lab)) =>
  Promise.all(masters.map(node => onNode(lab, node, script, 60)))

const appsAre = async ({ lab }: Scene, ...ids: readonly string[]) => {
  const apps = await appsNow(lab).catch(() => new Map())
  return ids.every(id => apps.has(id) && apps.get(id)?.tasks.length === apps.get(id)?.instances)
}
export const allApps = (scene: Scene) => appsAre(scene, '/shop/queue', '/shop/web')

const newestBackup = ({ desk }: Scene) => {
  const folder = join(desk.backups, 'lab')
  return join(folder, readdirSync(folder).findLast(name => name !== 'verified') ?? '')
}

const isServing =
  (...masters: readonly string[]) =>
  async ({ lab }: Scene) => {
    const said = await Promise.all(masters.map(master => word(lab, master, 'srvr')))
    return said.every(text => /Mode: (leader|follower)/.test(text))
  }

/** As on a master where /var/lib/dcos has a disk of its own. */
const fillDisk = `
  units='dcos-exhibitor dcos-mesos-master dcos-marathon dcos-metronome'
  systemctl stop $units
  cp -a /var/lib/dcos /root/dcos
  mount -t tmpfs -o size=400m,mode=755 tmpfs /var/lib/dcos
  cp -a /root/dcos/. /var/lib/dcos
  mkdir /var/lib/dcos/core-dumps
  dd if=/dev/zero of=/var/lib/dcos/core-dumps/core.4711 bs=4k 2>/dev/null || true
  systemctl start --no-block $units`

/** Does the harm while the unit is stopped, and waits for its complaint. */
const failsWith = (lab: Lab, node: string, unit: string, harm: string, complaint: string) =>
  onNode(
    lab,
    node,
    `systemctl stop ${unit}; ${harm}; systemctl start --no-block ${unit}
    until journalctl -u ${unit} | grep '${complaint}'; do sleep 1; done`,
    100,
  )

/** For one night, in which dcosctl waits for something that never comes. */
function shortenTimeouts({ home }: Desk): void {
  const path = join(home, 'dcosctl.yaml')
  const before = readFileSync(path, 'utf8')
  const file = parseDocument(before)
  file.setIn(['ssh', 'connectWithin'], '5s')
  file.setIn(['patience', 'cluster', 'within'], '15s')
  writeFileSync(path, String(file))
  onTestFinished(() => writeFileSync(path, before))
}

export const incidents: readonly Incident[] = [
  {
    name: 'somebody deleted an app',
    happens: ({ lab }) => deleteApp(lab, '/shop/web'),
    isOver: allApps,
  },
  {
    name: 'somebody deleted an app, and the newest backup is damaged',
    async happens(scene) {
      await scene.desk.type('dcosctl backup')
      const damaged = join(newestBackup(scene), 'marathon/groups.json.zst')
      writeFileSync(damaged, readFileSync(damaged).subarray(1))
      await deleteApp(scene.lab, '/shop/queue')
    },
    isOver: allApps,
  },
  {
    name: 'somebody deleted an app, and the key that signed the backups is lost',
    async happens({ lab, desk }) {
      rmSync(join(desk.home, '.local/state/dcosctl/signing-key'))
      await deleteApp(lab, '/shop/queue')
    },
    isOver: allApps,
  },
  {
    name: "Marathon's znodes were deleted, and it has no apps since its restart",
    async happens({ lab }) {
      await everywhere(lab, 'systemctl stop dcos-marathon')
      const { address } = lab.node('m1')
      await onNode(lab, 'm1', `${program('remove-znodes.ts')} ${address} 2181 /marathon`, 60)
      await everywhere(lab, 'systemctl start dcos-marathon')
      await until('Marathon answers', 60, async () => (await appsNow(lab).catch(() => undefined))?.size === 0)
    },
    isOver: allApps,
  },
  {
    name: 'an agent is down',
    happens: ({ lab }) => onNode(lab, 'a1', 'systemctl stop dcos-mesos-slave', 60),
    isOver: async ({ lab }) => (await lab.node('a1').exec('systemctl is-active dcos-mesos-slave')).exit === 0,
  },
  {
    name: 'ZooKeeper crashes again and again on one master',
    cause: /^ZooKeeper on m2 can't read its files/,
    happens: ({ lab }) => onNode(lab, 'm2', corruptZookeeper, 100),
    isOver: async ({ lab }) => /Mode: (leader|follower)/.test(await word(lab, 'm2', 'srvr')),
  },
  {
    name: "root owns ZooKeeper's files",
    cause: /^ZooKeeper on m1 can't use its files/,
    happens: ({ lab }) =>
      failsWith(
        lab,
        'm1',
        'dcos-exhibitor',
        'chown -R root: /var/lib/dcos/exhibitor/zookeeper/*/version-2',
        'Cannot write',
      ),
    isOver: isServing('m1'),
  },
  {
    name: "another program has Marathon's port",
    cause: /^Marathon on m3 can't start: process/,
    happens({ lab }) {
      const listen = `systemd-run --unit=debug /opt/lab/bin/node -e 'net.createServer(s => s.destroy()).listen(8080)'
        until ss -ltn | grep -q :8080; do sleep 1; done`
      return failsWith(lab, 'm3', 'dcos-marathon', listen, 'EADDRINUSE')
    },
    isOver: async ({ lab }) => (await lab.node('m3').exec(`curl -f ${lab.node('m3').address}:8080/ping`)).exit === 0,
  },
  {
    name: 'ZooKeeper is stopped on two of three masters',
    cause: /^ZooKeeper on m1 has been stopped since/,
    happens: ({ lab }) => everywhere(lab, 'systemctl stop dcos-exhibitor', ['m1', 'm2']),
    isOver: isServing('m1', 'm2', 'm3'),
  },
  {
    name: 'a master no longer accepts the SSH key',
    happens: ({ lab }) => onNode(lab, 'm2', 'install -d -m 700 -o core ~core/.ssh; : >/etc/ssh/authorized_keys/core'),
    isOver: async ({ desk }) => (await desk.type('dcosctl check')).exit === 0,
  },
  {
    name: 'the right to use sudo has expired on two masters',
    happens: ({ lab }) => everywhere(lab, 'mv /etc/sudoers.d/lab /root/expired-sudoers', ['m1', 'm3']),
    isOver: async ({ desk }) => (await desk.type('dcosctl check')).exit === 0,
  },
  {
    name: 'ZooKeeper is frozen on one master',
    cause: /^ZooKeeper on m2 is frozen/,
    happens: ({ lab }) => lab.fault('zookeeper-frozen', 'm2'),
    isOver: isServing('m2'),
  },
  {
    name: "old files fill ZooKeeper's disk on two masters",
    cause: /^ZooKeeper's disk is full on m2 and m3\. Not ZooKeeper's on m2: core\.4711/,
    happens: ({ lab }) => everywhere(lab, fillDisk, ['m2', 'm3']),
    async isOver(scene) {
      await everywhere(scene.lab, 'test -s /root/core.4711', ['m2', 'm3'])
      return (await isServing('m1', 'm2', 'm3')(scene)) && allApps(scene)
    },
  },
  {
    name: "a backup is due, and the master with ZooKeeper's leader can't be reached by SSH",
    first: 'dcosctl backup',
    async happens({ lab, desk }) {
      shortenTimeouts(desk)
      const { zookeeper } = await leadersOf(lab)
      if (zookeeper) await lab.fault('operator-cut', zookeeper)
    },
    asked: [
      {
        words: /^see why/,
        does: ({ lab }) => Promise.all(mastersOf(lab).map(node => lab.fault('operator-cut', node, 'off'))),
      },
    ],
    /** A backup without that master was kept, and a complete one has followed. */
    async isOver({ desk }) {
      const lacking = globSync(join(desk.backups, 'lab/*/manifest.json'))
        .toSorted()
        .map(path => parseManifest(readFileSync(path)).absent.some(({ what }) => what.startsWith('files of m')))
      return lacking.includes(true) && lacking.at(-1) === false
    },
  },
  {
    name: "the store can't be written, and the nightly backup has failed",
    cause: /^At .*: The backup failed.*read-only/is,
    async happens({ desk }) {
      shortenTimeouts(desk)
      execFileSync('mount', ['--bind', '-o', 'ro', desk.backups, desk.backups])
      onTestFinished(() => void spawnSync('umount', [desk.backups]))
      await desk.type('dcosctl backup')
    },
    asked: [{ words: /mount|writ|permission/, does: async ({ desk }) => spawnSync('umount', [desk.backups]) }],
    isOver: async ({ desk }) =>
      readFileSync(join(desk.home, '.local/state/dcosctl/lab/last-backup.json'), 'utf8').includes('"DONE"'),
  },
  {
    name: 'two of three masters lost their replicated logs',
    async happens({ lab }) {
      const lost = mastersOf(lab).slice(0, 2)
      const empty = 'systemctl stop dcos-mesos-master; rm -rf /var/lib/dcos/mesos/master/*replicated_log'
      await everywhere(lab, empty, lost)
      await everywhere(lab, 'systemctl start dcos-mesos-master', lost)
    },
    isOver: allApps,
  },
  {
    name: 'an old age key is needed to restore an app',
    ageKey: 'age.key',
    async happens({ lab, desk }) {
      const encrypt = 'sed -i "s/^encryption:.*/encryption: [$(age-keygen -y last-year.key)]/" dcosctl.yaml'
      await desk.type(`age-keygen -o last-year.key; age-keygen -o age.key; ${encrypt}`)
      await desk.type('dcosctl backup')
      await deleteApp(lab, '/shop/web')
    },
    asked: [{ words: /use the key that belongs to/, does: ({ desk }) => desk.type('mv last-year.key age.key') }],
    isOver: allApps,
  },
]
