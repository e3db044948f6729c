// A process of its own that takes the claim on a lab's masters' disks and keeps it until it is killed: `node disk-claimant.ts RUN`, the cluster
// file in DCOSCTL_CONFIG. Prints what it came to as JSON, then goes on.

import { errorMessage } from '../../../src/base/errors.ts'
import { loadConfig } from '../../../src/cli/load-config.ts'
import { withCluster } from '../../../src/cli/open-cluster.ts'
import { acquireDiskLock } from '../../../src/cluster/lock/disks/disk-lock.ts'
import { whoami } from '../../../src/cluster/lock/whoami.ts'

const [run = ''] = process.argv.slice(2)
const { cluster } = await loadConfig({})
const taking = {
  run,
  kind: 'changing',
  runbook: 'restore',
  cluster: cluster.id,
  who: whoami(),
  now: () => new Date(),
} as const
const say = (what: object) => process.stdout.write(`${JSON.stringify(what)}\n`)

await withCluster({}, async ctx => {
  const began = performance.now()
  try {
    const { hold } = await acquireDiskLock(ctx, taking)
    await hold.assertHeld()
    say({ run, token: hold.token, ms: Math.round(performance.now() - began) })
    await new Promise(() => setInterval(() => {}, 1000))
  } catch (error) {
    say({ run, refused: errorMessage(error) })
  }
})
