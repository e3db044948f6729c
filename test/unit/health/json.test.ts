// Programs read `check --json` and `status --json` by the names of any release.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { toCheckCommandJson, toStatusJson } from '../../../src/health/json.ts'
import { releases, releasesFolder } from '../../compat/releases.ts'
import { lost } from '../../compat/shapes.ts'

/** What b3218cff and later releases printed is what the code still works with. */
const answer = (release: string, name: string) =>
  JSON.parse(readFileSync(join(releasesFolder, release, 'json-paused', `${name}.json`), 'utf8'))

/** The code works with the states of masters, where a release printed their labels. */
function statusOf(release: string) {
  const status = answer(release, 'status')
  for (const master of status.masters) {
    master.marathon ??= { value: 'standby' }
    for (const role of [master.mesos, master.marathon]) if (role.value === 'leader') role.value = 'leading'
  }
  return status
}

test.each(releases)('nothing that %s printed about a paused upgrade is gone', release => {
  const input = ['1bc8f62', 'f30737d7'].includes(release) ? 'b3218cff' : release
  const { cluster, healthy, checks } = answer(input, 'check')

  expect(lost(answer(release, 'check'), toCheckCommandJson(cluster, healthy, checks))).toEqual([])
  expect(lost(answer(release, 'status'), toStatusJson(statusOf(input)))).toEqual(
    // A number in 0.2.0, a list with the reasons since 0.3.0.
    release === 'f30737d7' ? ['.backup.value.passedOver was number, is array'] : [],
  )
})

test('the old names have the old meaning', () => {
  const { cluster, healthy, checks } = answer('b3218cff', 'check')
  const status = statusOf('b3218cff')

  expect(toCheckCommandJson(cluster, healthy, checks)).toMatchObject({
    well: false,
    checks: expect.arrayContaining([expect.objectContaining({ id: 'all-serving', well: true })]),
  })
  expect(toStatusJson(status)).toMatchObject({
    masters: [{ name: 'm1', mesos: { value: 'leader', was: 'leading' } }, { name: 'm2' }, { name: 'm3' }],
    claim: status.lock,
    backup: { value: { backup: status.backup.value.newest.backup } },
  })
})
