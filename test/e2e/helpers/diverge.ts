// Makes a real ZooKeeper server lose transactions, as a careless clean-up of its folder does.
import type { Lab } from '../../lab/lab.ts'
import { onNode } from './lab-cluster.ts'

export interface Victim {
  readonly lab: Lab
  /** A follower. */
  readonly name: string
  readonly unit: string
  readonly snapshots: string
  readonly logs: string
  untilServing(): Promise<unknown>
}

/** Each start begins a new log. */
export async function restart({ lab, name, unit, untilServing }: Victim, whileStopped = ':'): Promise<void> {
  await onNode(lab, name, `systemctl stop ${unit}; ${whileStopped}; systemctl reset-failed; systemctl start ${unit}`)
  await untilServing()
}

/** The server rejoins without what `lost` wrote. `kept` must write something too. */
export async function loseWrites(victim: Victim, lost: () => Promise<unknown>, kept: () => Promise<unknown>) {
  const { lab, name, snapshots, logs } = victim
  const listFiles = async () =>
    (await onNode(lab, name, `find ${snapshots} ${logs} -name 'log.*' -o -name 'snapshot.*'`)).split('\n')
  await restart(victim, `ls ${logs}/log.* ${snapshots}/snapshot.* >/root/before 2>/dev/null`)
  const before = (await onNode(lab, name, 'cat /root/before')).split('\n')
  await lost()
  const added = async () => (await listFiles()).filter(file => !before.includes(file))
  const lostLogs = (await added()).filter(file => file.includes('/log.'))
  await restart(victim)
  await kept()
  const lostSnapshots = (await added()).filter(file => file.includes('/snapshot.'))
  await restart(victim, `rm -f ${[...lostLogs, ...lostSnapshots].join(' ')}`)
}
