// Diagnosis rules for host problems. No run causes these, so they also apply during a run.
import { basename } from 'node:path/posix'
import { sayBytes } from '../../base/text/bytes.ts'
import { listAll, listSome } from '../../base/text/list-some.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { type FullDisk, saysClockIsOff } from '../../cluster/dcos/node-evidence.ts'
import { asRootOn } from '../../cluster/dcos/units.ts'
import type { Symptom } from '../cluster-status.ts'
import { ailing, type CauseRow, type Found, lookedAt, restartCommand, sayMoment, zookeeperServes } from './cause.ts'

const zookeeperDiskFull: CauseRow = {
  id: 'zookeeper-disk-full',
  find(evidence) {
    const full = lookedAt(evidence).flatMap(({ node, room, full }) =>
      full.filter(({ hasZookeeper }) => hasZookeeper).map(disk => ({ node, room, ...disk })),
    )
    if (full.length === 0) return []
    const nodes = [...new Set(full.map(({ node }) => node))]
    const foreign = full.flatMap(({ node, foreign }) => {
      const files = foreign.map(({ path, bytes, owner }) => `${basename(path)} (${sayBytes(bytes)}, ${owner})`)
      return files.length > 0 ? [` Not ZooKeeper's on ${node}: ${listSome(files)}.`] : []
    })
    return [
      {
        nodes,
        says: `ZooKeeper's disk is full on ${listAll(nodes)}.${foreign.join('')} With room it starts by itself. Delete nothing in version-2: that is its data.`,
        next: full.map(makeRoom),
        explains: nodes.map((node): Symptom => `zookeeper:${node}`),
      },
    ]
  },
}

function makeRoom({ node, room, mount, foreign }: FullDisk & { readonly node: string; readonly room: number }): string {
  const bytes = foreign.reduce((sum, file) => sum + file.bytes, 0)
  if (foreign.length === 0) return freeSpaceOn(node, mount)
  const move = (to: string) =>
    asRootOn([node], `mv --backup=numbered -t ${to} ${foreign.map(({ path }) => quoteIfNeeded(path)).join(' ')}`)
  // Suggest /root only if the files take less than half of its free space, so that it doesn't fill up next.
  return bytes < room / 2
    ? `move those files to /root on ${node}:  ${move('/root')}`
    : `move those files to a FOLDER on ${node} that has ${sayBytes(bytes)} free:  ${move('FOLDER')}`
}

const freeSpaceOn = (node: string, mount: string): string =>
  `free space there; it shows first what it would delete:  dcosctl disk ${node} --prune --mount ${quoteIfNeeded(mount)}`

const diskFull: CauseRow = {
  id: 'disk-full',
  find: (evidence, open) =>
    lookedAt(evidence).flatMap(({ node, full }) =>
      full
        .filter(({ hasZookeeper }) => !hasZookeeper)
        .map(({ mount }) => ({
          nodes: [node],
          says: `${mount} on ${node} is full.`,
          next: [freeSpaceOn(node, mount)],
          explains: ailing(evidence, open).flatMap(unit =>
            unit.node === node && unit.log?.includes('No space left') ? [unit.symptom] : [],
          ),
        })),
    ),
}

/**
 * Reports masters that refuse the login. That explains their missing answers; the state of their services is unknown.
 */
const noLogin: CauseRow = {
  id: 'no-login',
  find: ({ nodes }) =>
    [...nodes].flatMap(([node, answer]): Found[] => {
      if ('value' in answer || !answer.noLogin) return []
      const explains = (['login', 'zookeeper', 'mesos', 'marathon'] as const).map((kind): Symptom => `${kind}:${node}`)
      return [{ nodes: [node], says: answer.trouble, next: answer.noLogin, explains }]
    }),
}

const frozen: CauseRow = {
  id: 'frozen',
  find: (evidence, open) =>
    ailing(evidence, open)
      .filter(({ is }) => is === 'frozen')
      .map(({ node, who, service, symptom }) => ({
        nodes: [node],
        says: `${who} is frozen: its process was stopped by a signal.${
          service === 'zookeeper' && zookeeperServes(evidence) ? ' The cluster works with the others.' : ''
        }`,
        next: [`restart it:  ${restartCommand(node, service)}`],
        explains: [symptom],
      })),
}

/** Our own threshold. `check --all` also reports smaller offsets. */
const maxClockOffsetSeconds = 10

const clock: CauseRow = {
  id: 'clock',
  find(evidence) {
    const nodes = lookedAt(evidence)
    // Our own clock may be wrong, so compare with the median of the masters' clocks.
    const ofMasters = nodes.flatMap(({ node, ahead }) =>
      ahead && evidence.masters.some(({ name }) => name === node) ? [ahead] : [],
    )
    const middle =
      ofMasters.length % 2 === 1 ? ofMasters.toSorted(([a], [b]) => a - b)[ofMasters.length >> 1] : undefined
    return nodes.flatMap(({ node, ahead, units }): Found[] => {
      const off = ahead && middle ? Math.max(ahead[0] - middle[1], middle[0] - ahead[1]) : 0
      const stops = units.some(({ service, log }) => service === 'zookeeper' && saysClockIsOff(log))
      if (!stops && off < maxClockOffsetSeconds) return []
      const how = stops ? 'is not synchronized, so ZooKeeper does not start there' : `is ${Math.round(off)} s off`
      const next = [`let it synchronize:  ${asRootOn([node], 'timedatectl set-ntp true')}`]
      return [
        { nodes: [node], says: `The clock of ${node} ${how}.`, next, explains: stops ? [`zookeeper:${node}`] : [] },
      ]
    })
  },
}

const certificate: CauseRow = {
  id: 'certificate-expired',
  find: evidence =>
    lookedAt(evidence).flatMap(({ node, certificates }) =>
      certificates
        .filter(({ until }) => Date.parse(until) < evidence.now.getTime())
        .map(({ path, until }) => ({
          nodes: [node],
          says: `The certificate ${path} on ${node} expired at ${sayMoment(until)}.`,
          next: [
            `have it renewed; see who issued it:  ${asRootOn([node], `openssl x509 -noout -issuer -in ${quoteIfNeeded(path)}`)}`,
          ],
        })),
    ),
}

export const fullDiskCauses: readonly string[] = [zookeeperDiskFull.id, diskFull.id]

export const hostCauses: readonly CauseRow[] = [zookeeperDiskFull, frozen, noLogin, diskFull, clock, certificate]
