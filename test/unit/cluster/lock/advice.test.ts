// What is advised about a run that holds the lock: only what helps the person who reads it, where they sit.
import { expect, test } from 'vitest'
import { addLockSuggestions, suggestForLock, type WorkstationInfo } from '../../../../src/cluster/lock/advice.ts'
import { ClusterLockedError } from '../../../../src/cluster/lock/zookeeper/errors.ts'

const run = '2026-11-20T020000Z-7f3a'
const ana = { user: 'ana', host: 'desk', pid: 11 }
const upgrade = { run, runbook: 'upgrade', who: ana }
const backup = { run, runbook: 'backup', who: ana }
const journal = { localPath: `/home/ben/state/runs/${run}`, remotePath: `.local/state/dcosctl/lab/runs/${run}` }
const desk: WorkstationInfo = { user: 'ana', host: 'desk', hasJournal: true, journal, isAlive: () => false }
const laptop: WorkstationInfo = { ...desk, user: 'ben', host: 'laptop', hasJournal: false }
const alive = { isAlive: () => true }
const lost = `dcosctl run abandon ${run} --lost --reason '…'`

test.each([
  [
    'where it began it can be continued or given up',
    suggestForLock(upgrade, undefined, desk),
    [`continue it:  dcosctl run resume ${run}`, `or give up:  dcosctl run abandon ${run} --reason '…'`],
  ],
  [
    'its process was there a moment ago and is dead: it can be continued at once',
    suggestForLock(upgrade, ana, desk),
    [`continue it:  dcosctl run resume ${run}`, `or give up:  dcosctl run abandon ${run} --reason '…'`],
  ],
  [
    'its process lives here: it is not to be resumed',
    suggestForLock(upgrade, ana, { ...desk, ...alive }),
    ['wait for it:  dcosctl status'],
  ],
  [
    'its process lives here, but may hang: only then may it be stopped',
    suggestForLock(upgrade, ana, { ...desk, ...alive, isJournalSilent: true }),
    ['wait for it:  dcosctl status', 'it has been silent for over an hour; if it hangs, stop it:  kill 11'],
  ],
  [
    'its process is on another host, where nobody here can look',
    suggestForLock(upgrade, ana, laptop),
    ['wait for it, or ask ana on desk', 'if that process is dead, try again in a minute:  dcosctl status'],
  ],
  [
    'it began on another host',
    suggestForLock(upgrade, undefined, laptop),
    [
      `on desk:  dcosctl run resume ${run}`,
      `or on desk, give up:  dcosctl run abandon ${run} --reason '…'`,
      `or here, with a copy of its journal:  mkdir -p /home/ben/state/runs && scp -rp ana@desk:${journal.remotePath} /home/ben/state/runs && dcosctl run adopt ${run}`,
      `if its journal is lost, release the lock:  ${lost}`,
    ],
  ],
  [
    'it began on another host, and its journal was copied here',
    suggestForLock(upgrade, undefined, { ...laptop, hasJournal: true }),
    [`if desk no longer works on it, take it over:  dcosctl run adopt ${run}`],
  ],
  [
    'it began here, and its journal is lost',
    suggestForLock(upgrade, undefined, { ...desk, hasJournal: false }),
    [`its journal is not on this host, so release the lock:  ${lost}`],
  ],
  [
    'it began here, by another user',
    suggestForLock(upgrade, undefined, { ...desk, user: 'ben', hasJournal: false }),
    [
      `as ana:  dcosctl run resume ${run}`,
      `or as ana, give up:  dcosctl run abandon ${run} --reason '…'`,
      `if its journal is lost, release the lock:  ${lost}`,
    ],
  ],
  [
    'a backup is ended, never continued',
    suggestForLock(backup, undefined, desk),
    [`end it:  dcosctl run abandon ${run} --reason '…'`],
  ],
])('%s', (_, advice, expected) => {
  expect(advice).toEqual(expected)
})

test('the run of another ensemble on the same hosts is not called lost', () => {
  const claim = { ...upgrade, format: 1, cluster: 'theirs', since: '', state: 'paused', token: 1 } as const

  expect(addLockSuggestions(new ClusterLockedError(claim, undefined), { name: 'solr', id: 'ours' })).toMatchObject({
    next: [expect.stringContaining('the cluster file with the id theirs'), expect.stringContaining('only if')],
  })
})
