// Whether a changing run is at work, where claim and holder are read one after the other while its driver comes and goes.
import { expect, test } from 'vitest'
import { assertNoActiveRun } from '../../../../../src/cluster/lock/zookeeper/busy.ts'
import { ClusterBusyError, ClusterLockedError } from '../../../../../src/cluster/lock/zookeeper/errors.ts'
import type { LockRecord } from '../../../../../src/cluster/lock/zookeeper/format.ts'
import type { LockState } from '../../../../../src/cluster/lock/zookeeper/lock-state.ts'
import { thrownBy } from '../../../clients/zookeeper/until.ts'

const who = { user: 'ana', host: 'laptop-a', pid: 11 }
const since = '2026-11-20T03:00:00.000Z'

function claim(state: LockRecord['state'], token = 1): LockState['lock'] {
  return { node: { format: 1, cluster: 'c-1', run: 'r1', runbook: 'upgrade', who, since, state, token }, version: 1 }
}

const holder = (token: number): LockState['holder'] => ({
  node: { format: 1, run: 'r1', who, since, token },
  stat: { version: 0, czxid: 1n, ephemeralOwner: '0000000000000001' },
})

/** What a look sees, one after the other; the last one again and again. */
function looks(...seen: readonly LockState[]): () => Promise<LockState> {
  let looked = 0
  return async () => seen[Math.min(looked++, seen.length - 1)] ?? { lock: undefined, holder: undefined }
}

const undriven = (token = 1): LockState => ({ lock: claim('running', token), holder: undefined })

test('a claim that says running without a holder is a run that nobody drives', async () => {
  const refused = await thrownBy(ClusterLockedError, assertNoActiveRun(looks(undriven())))

  expect(refused.message).toMatch(
    /^Run r1 .* is interrupted; no process is working on it now\. .* may still be running on a node\./,
  )
})

test('a driver that pauses between the two looks is none that died', async () => {
  await assertNoActiveRun(looks(undriven(), { lock: claim('paused'), holder: undefined }))
})

test('a run that ends between the two looks is none that died', async () => {
  await assertNoActiveRun(looks(undriven(), { lock: undefined, holder: undefined }))
})

test('a run that another driver takes up between the two looks is at work', async () => {
  const seen = looks(undriven(1), undriven(2), { lock: claim('running', 3), holder: holder(3) })

  await thrownBy(ClusterBusyError, assertNoActiveRun(seen))
})
