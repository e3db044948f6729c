// What a fake node prints for the scripts of src/cluster/discovery/nodes/election-survey.ts.
import type { FakeNode } from './fake-node.ts'

const hexPort = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0')

function listOpenPorts({ role, zookeeper, faults, flags, closedPorts }: FakeNode): readonly number[] {
  if (role === 'agent') return flags ? [5051] : []
  const ofZookeeper = { closed: [], standalone: [2181], leader: [2181, 2888, 3888] }
  return [
    ...(faults.mesos === 'closed' ? [] : [5050]),
    ...(Object.entries(ofZookeeper).find(([mode]) => mode === zookeeper)?.[1] ?? [2181, 3888]),
  ].filter(port => !closedPorts.includes(port))
}

export function answerElectionScript(node: FakeNode, all: readonly FakeNode[], args: readonly string[]): string {
  const isMaster = node.role === 'master'
  const probes = args.map(target => {
    const [host, port] = target.split('/')
    // A new machine may have taken the address of an earlier one.
    const other = all.findLast(({ address }) => address === host)
    if (!other) return `bash: /dev/tcp/${host}/${port}: Invalid argument`
    const usual = listOpenPorts(other).includes(Number(port)) ? 'open' : 'Connection refused'
    return `/dev/tcp/${host}/${port}: ${other.blockedPorts[Number(port)] ?? usual}`
  })
  const folders = {
    snapshots: ['dcos_exhibitor', '/var/lib/dcos/exhibitor/zookeeper/snapshot/version-2'],
    transactions: ['dcos_exhibitor', '/var/lib/dcos/exhibitor/zookeeper/transactions/version-2'],
    registry: ['root', '/var/lib/dcos/mesos/master/replicated_log'],
  }
  return [
    ...listOpenPorts(node).map(port => `listening=${hexPort(port)}:0`),
    ...probes,
    ...Object.entries(isMaster ? folders : {}).flatMap(([name, [user, path]]) => [
      `${name} user=${user}`,
      `${name} path=${path}`,
      `${name} free=1000000 4096 500000 1000000`,
    ]),
    ...node.electionSays,
    '',
  ].join('\n')
}
