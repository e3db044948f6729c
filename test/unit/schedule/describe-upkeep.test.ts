// A schedule's plan says what it will delete and verify.
import { expect, test } from 'vitest'
import { clusterFileSchema } from '../../../src/cluster/config/schema.ts'
import { describeUpkeep } from '../../../src/schedule/describe-upkeep.ts'

const retention = { keep: { last: 2, daily: 14 } }
const copies = { offsite: { directory: '/offsite' } }

test.each([
  [
    { retention },
    undefined,
    /deletes the backups that your retention does not keep \(last: 2, daily: 14\)\. If the trial/,
  ],
  [{}, [], /^It prunes once a day as soon as the cluster file has a `retention`\. Once a day, it verifies/],
  [{ retention }, ['main'], /^It never prunes the store, because its key may not delete/],
  [{ retention, copies }, ['offsite'], /deletes the backups in main that .* It never prunes offsite,/],
  [{ retention, schedule: { prune: false, verify: false } }, [], /^It prunes nothing, .* It verifies no old backup, /],
])('with %j, and no right to delete in %j', (settings, undeletableStores, wanted) => {
  const file = clusterFileSchema.parse({
    cluster: { name: 'lab', id: '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0' },
    masters: [{ name: 'm1', address: '192.0.2.1' }],
    ssh: {},
    store: { directory: '/backups' },
    ...settings,
  })

  expect(describeUpkeep(file, undeletableStores).replaceAll(/\s+/g, ' ')).toMatch(wanted)
})
