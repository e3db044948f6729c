// What can go wrong in the lab, by name. Each fault can be switched on and, but for `reboot`, off again.
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { must } from './command.ts'
import { type LabNode, nameOfProcess } from './lab-node.ts'
import { acceptSsh, refuseSsh, setCable, setOperatorsLine } from './network.ts'
import { writeNodeFiles } from './node-files.ts'
import { faultsFolder, serviceFaults } from './services/faults.ts'
import { labFilesOf } from './services/install.ts'
import type { NodeConfig } from './services/node-config.ts'
import { newAddressOf } from './topology.ts'

interface HostFault {
  readonly says: string
  on(node: LabNode): Promise<void> | void
  /** Missing where the fault passes by itself. */
  off?(node: LabNode): Promise<void> | void
}

/** What dcosctl writes to on a node. */
const stagingFolder = '/var/lib/dcosctl'

const hostFaults: Readonly<Record<string, HostFault>> = {
  'power-cut': {
    says: 'the cable is pulled, then everything in the node is killed; off boots it again from its disk',
    on: node => node.cutPower(),
    off: node => node.restorePower(),
  },
  'power-on': { says: 'ends a power-cut', on: node => node.restorePower() },
  reboot: { says: 'the node reboots, ordered from inside; passes by itself', on: node => node.reboot() },
  cut: {
    says: "the node's cable is pulled; it goes on without network",
    on: node => setCable(node.spec.name, 'down'),
    off: node => setCable(node.spec.name, 'up'),
  },
  'operator-cut': {
    says: "the line between the operator's workstation and the node goes silent; the node and its peers notice nothing",
    on: node => setOperatorsLine(node.spec.address, 'cut'),
    off: node => setOperatorsLine(node.spec.address, 'whole'),
  },
  freeze: {
    says: 'every process of the node stands still; connections stay open and silent',
    on: node => node.freeze(),
    off: node => node.thaw(),
  },
  'zookeeper-frozen': {
    says: "the node's ZooKeeper server stands still (SIGSTOP); its connections stay open and silent",
    on: node => {
      if (signalZooKeeper(node, 'SIGSTOP') === 0) throw new Error(`No ZooKeeper server runs on ${node.spec.name}.`)
    },
    // It may have been killed meanwhile, and another one started.
    off: node => void signalZooKeeper(node, 'SIGCONT'),
  },
  'refuse-ssh': {
    says: 'port 22 answers with a reset, connections that are open included',
    on: node => refuseSsh(node.spec.name),
    off: node => acceptSsh(node.spec.name),
  },
  'no-forwarding': {
    says: 'sshd forwards no connections and allows one session at a time, as hardened hosts do; open connections keep what they had',
    on: node => inNode(node, `printf 'AllowTcpForwarding no\\nMaxSessions 1\\n' >${hardened}; systemctl reload ssh`),
    off: node => inNode(node, `rm -f ${hardened}; systemctl reload ssh`),
  },
  'disk-full': {
    says: `${stagingFolder} is a file system without a byte left`,
    on: node => inNode(node, fillStaging),
    off: node => inNode(node, `umount ${stagingFolder}`),
  },
  'exhibitor-tls': {
    says: 'Exhibitor restarts with the files for mutual TLS: it answers only who has a certificate, as DC/OS Enterprise does from 2.0 on',
    on: node => inNode(node, '/opt/lab/repo/test/lab/exhibitor-tls.sh'),
    off: node => inNode(node, 'rm -r /var/lib/dcos/exhibitor-tls-artifacts; systemctl restart dcos-exhibitor'),
  },
  wipe: {
    says: 'the node loses its power, and boots as a new machine: another host key, no DC/OS, no data; stays',
    on: wipe,
  },
  'new-address': {
    says: 'as wipe, but the master boots at another address, from 10.77.0.221 on, and the next time at its first one; stays',
    on: moveMaster,
  },
  leftovers: {
    says: 'Docker images, sandboxes, packages and files of ZooKeeper that nothing uses any more lie beside some that are in use; stays',
    on: node => inNode(node, '/opt/lab/repo/test/lab/leftovers.sh'),
  },
}

/** Before all others: sshd takes the first value that it reads. */
const hardened = '/etc/ssh/sshd_config.d/00-hardened.conf'

const fillStaging = `
  mkdir -p ${stagingFolder} && mount -t tmpfs -o size=64k,mode=700 tmpfs ${stagingFolder} &&
  { dd if=/dev/zero of=${stagingFolder}/lab-fills-this-disk bs=4k 2>/dev/null || true; }`

/** Every fault that can be named, with what it does. */
export const faultsByName: readonly { readonly name: string; readonly says: string }[] = [
  ...Object.entries(hostFaults).map(([name, { says }]) => ({ name, says })),
  ...serviceFaults,
]

/** Throws where the name is not a fault's, or where it can't be switched (off without on; a node that is off). */
export async function switchFault(name: string, node: LabNode, on: boolean): Promise<void> {
  const fault = hostFaults[name]
  const isServiceFault = serviceFaults.some(known => known.name === name)
  if (!fault && !isServiceFault) {
    const known = faultsByName.map(({ name, says }) => `  ${name}: ${says}`).join('\n')
    throw new Error(`There is no fault called '${name}'. Faults are:\n${known}`)
  }
  if (node.faults.has(name) === on) return
  if (!fault) await switchServiceFault(name, node.root, on)
  else if (on) await fault.on(node)
  else await fault.off?.(node)
  if (on && (!fault || fault.off)) node.faults.add(name)
  else node.faults.delete(name)
}

/** The simulated services look for a file of the fault's name below the node's root; it works on a node that is off, too. */
export async function switchServiceFault(name: string, root: string, on: boolean): Promise<void> {
  const folder = join(root, faultsFolder)
  await mkdir(folder, { recursive: true })
  const file = join(folder, name)
  if (on) await writeFile(file, '')
  else await rm(file, { force: true })
}

/** The machine knows only its own address. It learns those of the other masters from what is installed on it. */
async function moveMaster(node: LabNode): Promise<void> {
  const address = newAddressOf(node.spec)
  await node.cutPower()
  await node.changeAddress(address)
  const config: NodeConfig = { ...JSON.parse(await readFile(join(node.root, 'etc/lab/node.json'), 'utf8')), address }
  await writeNodeFiles(node.root, labFilesOf(config))
  await wipe(node)
}

/** What belongs to the lab stays, such as the drop-in of real Mesos and the bootstrap host's genconf. */
async function wipe(node: LabNode): Promise<void> {
  await node.cutPower()
  const key = 'etc/ssh/ssh_host_ed25519_key'
  const paths = [key, 'etc/mesosphere', 'var/lib/dcos', 'var/lib/mesos', 'var/lib/lab/first-boot', stagingFolder]
  for (const folder of ['opt', 'etc/systemd/system', 'etc/systemd/system/multi-user.target.wants'])
    for (const name of await readdir(join(node.root, folder)))
      if (/^dcos.*\.d$/.test(name)) {
        const dropIns = (await readdir(join(node.root, folder, name))).filter(file => file !== 'real-mesos.conf')
        paths.push(...dropIns.map(file => join(folder, name, file)))
      } else if (/^(dcos|mesosphere)/.test(name)) paths.push(join(folder, name))
  const accounts = ['passwd', 'shadow', 'group', 'gshadow'].map(file => join(node.root, 'etc', file))
  await must(['sed', '-i', '/^dcos_/d', ...accounts], { seconds: 20 })
  for (const path of paths) await rm(join(node.root, path), { recursive: true, force: true })
  await must(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', join(node.root, key)], { seconds: 20 })
  await node.restorePower()
}

/** Returns how many servers got it. */
function signalZooKeeper(node: LabNode, signal: NodeJS.Signals): number {
  const servers = node.processes().filter(pid => nameOfProcess(pid) === 'java')
  for (const pid of servers) process.kill(pid, signal)
  return servers.length
}

async function inNode(node: LabNode, script: string): Promise<void> {
  const { exit, stderr } = await node.run(script, { seconds: 20 })
  if (exit !== 0) throw new Error(`On ${node.spec.name} this failed with exit ${exit}: ${script.trim()}\n${stderr}`)
}
