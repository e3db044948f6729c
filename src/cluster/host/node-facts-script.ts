// A read-only script that prints the settings of a node that most often break its services. `node-facts.ts` parses it.
import { readScript, type ScriptVariables, withVariables } from '../../base/shell/script.ts'
import { dcosVersionFile } from '../dcos/master-files.ts'
import { detectIpFile } from '../dcos/node.ts'

/** Files with one short value, and the name of each. */
export const valueFiles: Readonly<Record<string, string>> = {
  '/proc/sys/kernel/osrelease': 'kernel',
  '/proc/sys/kernel/hostname': 'host name',
  '/proc/sys/kernel/pid_max': 'kernel.pid_max',
  '/proc/sys/fs/file-max': 'fs.file-max',
  '/proc/sys/vm/max_map_count': 'vm.max_map_count',
  '/proc/sys/vm/overcommit_memory': 'vm.overcommit_memory',
  '/proc/sys/net/ipv4/ip_forward': 'net.ipv4.ip_forward',
  '/proc/sys/net/ipv4/ip_local_port_range': 'net.ipv4.ip_local_port_range',
  '/proc/sys/net/ipv6/conf/all/disable_ipv6': 'net.ipv6.conf.all.disable_ipv6',
  '/proc/sys/net/netfilter/nf_conntrack_max': 'net.netfilter.nf_conntrack_max',
  '/sys/fs/selinux/enforce': 'SELinux enforcing',
}

const packages = [
  'systemd glibc libc6 openssl iptables nftables firewalld ufw chrony ntp docker docker-ce docker.io containerd.io zookeeper',
  'java-1.8.0-openjdk-headless java-11-openjdk-headless java-17-openjdk-headless',
  'openjdk-8-jre-headless openjdk-11-jre-headless openjdk-17-jre-headless openjdk-21-jre-headless',
].join(' ')

export const buildNodeFactsScript = (serviceLayout: ScriptVariables): string =>
  withVariables(readScript(import.meta, 'scripts/node-facts.sh'), {
    ...serviceLayout,
    valueFiles: Object.keys(valueFiles).join(' '),
    versionFile: dcosVersionFile,
    detectIp: detectIpFile,
    packageNames: packages,
  })
