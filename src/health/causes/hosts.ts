// Diagnosis rules for host problems, such as full disks and wrong clocks. No run causes them, so the rules also apply
// during a run.

import { basename } from 'node:path/posix'
import { formatBytes, formatFullList, formatShortList, formatUtcMinute } from '../../base/text/format.ts'
import { type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import { buildSudoExecCommand } from '../../cluster/dcos/units.ts'
import { logShowsUnsyncedClock } from '../../cluster/host/log-patterns.ts'
import type { FullDisk } from '../../cluster/host/node-diagnostics.ts'
import type { Symptom } from '../status/cluster-status.ts'
import {
  type CauseFoundByRule,
  type DiagnosisRule,
  findUnhealthyUnits,
  type HostEvidence,
  hasZookeeperQuorum,
  listInspectedNodes,
  suggestRestart,
} from './cause.ts'

type FullZookeeperDisk = FullDisk & Pick<InspectedNode, 'node' | 'rootFreeBytes' | 'member'>
type InspectedNode = ReturnType<typeof listInspectedNodes>[number]

const zookeeperDiskFull: DiagnosisRule<HostEvidence> = {
  id: 'zookeeper-disk-full',
  find(evidence) {
    const fullZookeeperDisks = listInspectedNodes(evidence).flatMap(inspectedNode =>
      inspectedNode.fullDisks
        .filter(({ hasZookeeper, lacksInodes }) => hasZookeeper && !lacksInodes)
        .map((disk): FullZookeeperDisk => ({ ...inspectedNode, ...disk })),
    )
    if (fullZookeeperDisks.length === 0) return []
    const fullDiskNodes = [...new Set(fullZookeeperDisks.map(({ node }) => node))]
    const nonZookeeperFileNotes = fullZookeeperDisks.flatMap(({ node, foreignFiles }) => {
      const files = foreignFiles.map(({ path, bytes, owner }) => `${basename(path)} (${formatBytes(bytes)}, ${owner})`)
      return files.length > 0 ? [` Not ZooKeeper's on ${node}: ${formatShortList(files)}.`] : []
    })

    const prunableDisks = fullZookeeperDisks.filter(({ member, oldFileBytes }) => member && oldFileBytes)
    const otherDisks = fullZookeeperDisks.filter(disk => !prunableDisks.includes(disk))
    return [
      {
        nodes: fullDiskNodes,
        message: `ZooKeeper's disk is full on ${formatFullList(fullDiskNodes)}.${nonZookeeperFileNotes.join('')} With room it starts by itself. ${describeOldFiles(prunableDisks)}`,
        next: [...suggestPruningMembers(prunableDisks), ...otherDisks.map(suggestFreeingSpace)],
        explains: fullDiskNodes.map((node): Symptom => `zookeeper:${node}`),
      },
    ]
  },
}

function describeOldFiles(prunableDisks: readonly FullZookeeperDisk[]): string {
  if (prunableDisks.length === 0) return 'Delete nothing in version-2 by hand: that is its data.'

  const sizes = [...Map.groupBy(prunableDisks, ({ node }) => node)].map(([node, disks]) => {
    const bytes = disks.reduce((sum, { oldFileBytes = 0 }) => sum + oldFileBytes, 0)
    return `${formatBytes(bytes)} on ${node}`
  })
  return `Old snapshots and logs take ${formatFullList(sizes)}.`
}

function suggestPruningMembers(prunableDisks: readonly FullZookeeperDisk[]): readonly Suggestion[] {
  if (prunableDisks.length === 0) return []

  const nodes = [...new Set(prunableDisks.map(({ node }) => node))]
  const prune = suggest`delete them; it shows first what it would delete:  dcosctl disk ${nodes} --prune`
  if (!prunableDisks.some(({ member }) => member?.lacksAutopurge)) return [prune]
  if (prunableDisks.some(({ member }) => member?.isInContainer))
    return [
      prune,
      "once all serve, set autopurge.purgeInterval=1 in the containers' settings, so that it does not recur",
    ]

  return [
    prune,
    suggest`once all serve, let ZooKeeper delete them from now on:  dcosctl node configure --members --set autopurge.purgeInterval=1 --reason '…'`,
  ]
}

function suggestFreeingSpace(disk: FullZookeeperDisk): Suggestion {
  const { node, rootFreeBytes, mount, foreignFiles, member } = disk
  const nonZookeeperFileBytes = foreignFiles.reduce((sum, nonZookeeperFile) => sum + nonZookeeperFile.bytes, 0)
  if (foreignFiles.length === 0) return suggestDiskPrune(node, mount, member)
  const buildMoveCommand = (destination: string) =>
    buildSudoExecCommand([node], shell`mv --backup=numbered -t ${destination} ${foreignFiles.map(({ path }) => path)}`)
  // Suggest /root only if the files take less than half of its free space, so that it doesn't fill up next.
  return nonZookeeperFileBytes < rootFreeBytes / 2
    ? suggest`move those files to /root on ${node}:  ${buildMoveCommand('/root')}`
    : suggest`move those files to a FOLDER on ${node} that has ${formatBytes(nonZookeeperFileBytes)} free:  ${buildMoveCommand('FOLDER')}`
}

const suggestDiskPrune = (node: string, mountPoint: string, member: InspectedNode['member']): Suggestion =>
  member === undefined
    ? suggest`free space there; it shows first what it would delete:  dcosctl disk ${node} --prune --mount ${mountPoint}`
    : suggest`see what fills it:  ${buildSudoExecCommand([node], shell`du -xh -d 2 -t 100M ${mountPoint}`)}`

const suggestCountingFiles = (node: string, mountPoint: string): Suggestion =>
  suggest`see which folders have the most:  ${buildSudoExecCommand([node], shell`du -x --inodes -S -t 1000 ${mountPoint}`)}`

const diskFull: DiagnosisRule<HostEvidence> = {
  id: 'disk-full',
  find: (evidence, openSymptoms) =>
    listInspectedNodes(evidence).flatMap(({ node, fullDisks, member }) =>
      fullDisks
        .filter(({ hasZookeeper, lacksInodes }) => !hasZookeeper || lacksInodes)
        .map(({ mount, lacksInodes }) => ({
          nodes: [node],
          message: `${mount} on ${node} ${lacksInodes ? 'has no inodes left: it holds too many files' : 'is full'}.`,
          next: [lacksInodes ? suggestCountingFiles(node, mount) : suggestDiskPrune(node, mount, member)],
          explains: findUnhealthyUnits(evidence, openSymptoms).flatMap(unhealthyUnit =>
            unhealthyUnit.node === node && unhealthyUnit.log?.includes('No space left') ? [unhealthyUnit.symptom] : [],
          ),
        })),
    ),
}

/**
 * Reports masters that refuse the login. That explains their missing answers; the state of their services is unknown.
 * The same refusal on several nodes is one cause.
 */
export const noLoginRule: DiagnosisRule<HostEvidence> = {
  id: 'no-login',
  find({ nodes: evidenceByNode }, openSymptoms) {
    const loginRefusals = [...evidenceByNode].flatMap(([node, evidence]) =>
      'value' in evidence || !evidence.noLogin || !openSymptoms.has(`login:${node}`) ? [] : [{ node, ...evidence }],
    )
    const replaceNodeName = (refusalText: string, node: string, substituteText: string) =>
      refusalText.replaceAll(/[\w.-]*\w/g, hostLikeWord => (hostLikeWord === node ? substituteText : hostLikeWord))
    const refusalsByMessage = Map.groupBy(loginRefusals, ({ node, trouble }) => replaceNodeName(trouble, node, ''))
    return [...refusalsByMessage.values()].map((sameMessageRefusals): CauseFoundByRule => {
      const refusingNodes = sameMessageRefusals.map(({ node }) => node)
      const [{ node = '', trouble = '' } = {}] = sameMessageRefusals
      return {
        nodes: refusingNodes,
        message: replaceNodeName(trouble, node, formatShortList(refusingNodes)),
        next: sameMessageRefusals.slice(0, 3).flatMap(({ noLogin = [] }) => noLogin),
        explains: refusingNodes.flatMap(nodeName =>
          (['login', 'zookeeper', 'mesos', 'marathon'] as const).map((service): Symptom => `${service}:${nodeName}`),
        ),
      }
    })
  },
}

const frozen: DiagnosisRule<HostEvidence> = {
  id: 'frozen',
  find: (evidence, openSymptoms) =>
    findUnhealthyUnits(evidence, openSymptoms)
      .filter(({ state }) => state === 'frozen')
      .map(unit => ({
        nodes: [unit.node],
        message: `${unit.label} is frozen: its process was stopped by a signal.${
          unit.service === 'zookeeper' && hasZookeeperQuorum(evidence) ? ' The cluster works with the others.' : ''
        }`,
        next: [suggestRestart('restart it', unit)],
        explains: [unit.symptom],
      })),
}

/**
 * The clock offset from which a node is reported as a cause. The threshold is our own; `check --all` also reports
 * smaller offsets.
 */
const maxClockOffsetSeconds = 10

const clock: DiagnosisRule<HostEvidence> = {
  id: 'clock',
  find(evidence) {
    const inspectedNodes = listInspectedNodes(evidence)
    // Our own clock may be wrong, so compare with the median of the masters' clocks.
    const masterSkewRanges = inspectedNodes.flatMap(({ node: inspectedNode, skewSeconds: skewRange }) =>
      skewRange && evidence.masters.some(({ name }) => name === inspectedNode) ? [skewRange] : [],
    )
    const median =
      masterSkewRanges.length % 2 === 1
        ? masterSkewRanges.toSorted(([a], [b]) => a - b)[masterSkewRanges.length >> 1]
        : undefined
    return inspectedNodes.flatMap(({ node, skewSeconds: skewRange, units }): CauseFoundByRule[] => {
      const secondsOffMedian = skewRange && median ? Math.max(skewRange[0] - median[1], median[0] - skewRange[1]) : 0
      const isZookeeperBlocked = units.some(({ service, log }) => service === 'zookeeper' && logShowsUnsyncedClock(log))
      if (!isZookeeperBlocked && secondsOffMedian < maxClockOffsetSeconds) return []
      const clockProblemText = isZookeeperBlocked
        ? 'is not synchronized, so ZooKeeper does not start there'
        : `is ${Math.round(secondsOffMedian)} s off`
      const nextSteps = [suggest`let it synchronize:  ${buildSudoExecCommand([node], shell`timedatectl set-ntp true`)}`]
      return [
        {
          nodes: [node],
          message: `The clock of ${node} ${clockProblemText}.`,
          next: nextSteps,
          explains: isZookeeperBlocked ? [`zookeeper:${node}`] : [],
        },
      ]
    })
  },
}

const certificate: DiagnosisRule<HostEvidence> = {
  id: 'certificate-expired',
  find: evidence =>
    listInspectedNodes(evidence).flatMap(({ node: inspectedNode, certificates: allCertificates }) =>
      allCertificates
        .filter(({ expiresAt }) => Date.parse(expiresAt) < evidence.now.getTime())
        .map(({ path, expiresAt }) => ({
          nodes: [inspectedNode],
          message: `The certificate ${path} on ${inspectedNode} expired at ${formatUtcMinute(expiresAt)}.`,
          next: [
            suggest`have it renewed; see who issued it:  ${buildSudoExecCommand([inspectedNode], shell`openssl x509 -noout -issuer -in ${path}`)}`,
          ],
        })),
    ),
}

export const fullDiskCauseIds: readonly string[] = [zookeeperDiskFull.id, diskFull.id]

export const hostCauseRules: readonly DiagnosisRule<HostEvidence>[] = [
  zookeeperDiskFull,
  frozen,
  noLoginRule,
  diskFull,
  clock,
  certificate,
]
