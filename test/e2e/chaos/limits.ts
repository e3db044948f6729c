// The longest time that a command may take, from the time limits that it works with.
import { defaultLoginTimeoutAndKeepalive } from '../../../src/clients/ssh/host-pool.ts'

/** Seconds, as `clusterFileOf` sets them: ssh.connectWithin and patience.cluster.within. */
const connectWithin = 5
const patience = 30

/** A silent node holds a question up until its line drops and a new login has failed: 15 s and 5 s. */
const silence =
  ((defaultLoginTimeoutAndKeepalive.keepaliveMisses + 1) * defaultLoginTimeoutAndKeepalive.keepaliveIntervalMs) / 1000 +
  connectWithin

/** Asked one after the other: login, lock on the disks, lock in ZooKeeper, who leads, what it leads, what failed and why. */
const questions = 6
/** Waited for by a backup: the end of a run (20 s), a quorum, a leader, two gates, a source that is away. */
const waits = 6

/** 300 seconds. */
export const within = questions * silence + waits * patience
