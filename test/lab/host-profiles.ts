// Makes a node of the lab differ from Debian as the usual hosts of DC/OS do. All of it is simulated.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { bashWithoutTcp } from '../utils/bash-without-tcp.ts'
import type { NodeFile } from './node-files.ts'
import { type HostProfile, hostProfiles, type NodeProfiles } from './topology.ts'

const simulation = (path: string, script: string): NodeFile => ({
  path,
  link: `/opt/lab/repo/test/lab/profiles/${script}`,
})

const bashAsSh: NodeFile = { path: 'usr/bin/sh', link: 'bash' }

const osRelease = (id: string, name: string): NodeFile => ({
  path: 'etc/os-release',
  content: `ID=${id}\nPRETTY_NAME="${name} (simulated)"\n`,
})

/** A unit that runs this at each boot, before any service. */
const atBoot = (name: string, command: string): readonly NodeFile[] => [
  {
    path: `etc/systemd/system/${name}.service`,
    content: `[Unit]\nDefaultDependencies=no\nBefore=sysinit.target\n[Service]\nType=oneshot\nExecStart=${command}\n`,
  },
  { path: `etc/systemd/system/sysinit.target.wants/${name}.service`, link: `../${name}.service` },
]

const filesOf: Readonly<Record<HostProfile, (image: string) => readonly NodeFile[]>> = {
  el7: image => [
    bashAsSh,
    osRelease('centos', 'CentOS Linux 7'),
    ...['systemctl', 'systemd-run', 'journalctl'].map(name =>
      simulation(`usr/local/bin/${name}`, 'simulated-systemd-219.sh'),
    ),
    // There, `ip` is not in the PATH of a login without a terminal.
    { path: 'usr/sbin/ip', content: readFileSync(join(image, 'usr/bin/ip')), mode: 0o755 },
    { path: 'usr/bin/ip', link: 'absent' },
  ],
  coreos: image => [
    bashAsSh,
    { path: 'usr/bin/bash', content: bashWithoutTcp(join(image, 'usr/bin/bash')), mode: 0o755 },
    // CoreOS has only Nmap's ncat.
    { path: 'usr/bin/nc', link: 'absent' },
    osRelease('coreos', 'Container Linux by CoreOS'),
    simulation('usr/local/bin/hostname', 'simulated-net-tools-hostname.sh'),
    ...atBoot('lab-read-only-usr', '/bin/mount --bind -o ro /usr /usr'),
  ],
  'noexec-tmp': () => atBoot('lab-noexec-tmp', '/bin/mount -o remount,bind,noexec /tmp'),
}

/** Returns the files that give a node its profiles. `image` is the root of the tree below its disk. */
export const profileFiles = (profiles: NodeProfiles, node: string, image: string): readonly NodeFile[] =>
  (profiles[node] ?? profiles.all ?? []).flatMap(profile => filesOf[profile](image))

/** Reads `el7` for all nodes, or `el7,a1=coreos+noexec-tmp`. */
export function parseProfiles(text: string): NodeProfiles {
  const entries = text.split(',').filter(entry => entry !== '')
  return Object.fromEntries(
    entries.map(entry => {
      const [names = '', node = 'all'] = entry.split('=').toReversed()
      return [node, names.split('+').map(parseProfile)]
    }),
  )
}

function parseProfile(name: string): HostProfile {
  const profile = hostProfiles.find(each => each === name)
  if (profile) return profile
  throw new Error(`There is no host profile '${name}'; there are ${hostProfiles.join(', ')}.`)
}
