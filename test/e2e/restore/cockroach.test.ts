// @module-tag extended
// What dcosctl makes of a real CockroachDB: its dumps, a member that is replaced, and a lost majority. Told in order.
import { describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { listIamUsers, runIamSql, untilIamPassesDcosCheck } from '../../lab/databases.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { recoverySite } from '../helpers/recovery-site.ts'
import { drive, untilTold } from '../helpers/run-story.ts'

const patience = {
  cluster: { within: '4m', every: '1s', steady: '0s' },
  master: { within: '4m', every: '1s', steady: '1s' },
}

/** More users than fit into one statement of a dump, values that need escapes, and a foreign key. */
const awkwardData = String.raw`
  ALTER TABLE users ADD COLUMN description STRING;
  CREATE TABLE configs (id SERIAL PRIMARY KEY, key STRING UNIQUE, value STRING);
  CREATE TABLE "group" (id SERIAL PRIMARY KEY, member INT REFERENCES users, since TIMESTAMP, raw BYTES);
  INSERT INTO configs (key, value) VALUES ('privkey', e'first line\nsecond line\n');
  INSERT INTO users (uid, description) SELECT 'user' || n::STRING, '' FROM generate_series(1, 250) AS n;
  INSERT INTO users (uid, description) VALUES ('zoe', e'Zoë\'s \\ "; --\n), (1, \'eve\'');
  INSERT INTO "group" (member, since, raw) SELECT id, now(), b'\x00\'\\' FROM users WHERE uid = 'zoe';`

describe('with a real CockroachDB', unless(labUnavailable({ s3: false }) ?? databasesMissing()), () => {
  const site = recoverySite({ masters: 3, agents: 1, mesos: 'simulated' }, () => ({ patience }))
  const { type, on } = site
  const kill = (node: string) =>
    on(node, 'systemctl stop --no-block dcos-cockroach; systemctl kill -s KILL dcos-cockroach || :')

  test('a restore names what changed, and brings back every value', async () => {
    const read = () => runIamSql(site.lab, 'TABLE users; TABLE configs; TABLE "group";')
    await runIamSql(site.lab, awkwardData)
    const before = await read()
    await type('backup')
    await runIamSql(
      site.lab,
      `DELETE FROM users WHERE uid = 'user200'; UPDATE users SET description = '' WHERE uid = 'zoe';
      UPDATE configs SET value = 'other'; DELETE FROM "group";`,
    )

    const plan = await type('restore latest --only iam --plan')
    const ending = await type('restore latest --only iam --confirm lab')

    expect(plan).toContain('253 users')
    expect(ending).toContain('1 deleted user can log in again: - user200')
    expect(plan).toContain('1 user (zoe).')
    expect(plan).toContain('Other tables that change: configs, group.')
    expect(plan).toContain('everybody must log in again')
    expect(await read()).toBe(before)
  })

  test('a master is not reinstalled until another one, which has joined with an empty disk, has its copies', async () => {
    await untilIamPassesDcosCheck(site.lab)
    await on('m3', 'systemctl stop dcos-cockroach; rm -r /var/lib/dcos/cockroach/*; systemctl start dcos-cockroach')

    const typed = drive(site.operator, 'node reinstall m2 --confirm lab'.split(' '))
    await untilTold(typed, 'step-started', ({ part }) => part === 'install/node', 300)
    const copiesOn = (node: string) => on(node, "curl -fsS 127.0.0.1:8090/_status/vars | sed -n 's/^replicas{.*} //p'")
    const [onFirst, onJoined] = await Promise.all([copiesOn('m1'), copiesOn('m3')])
    const { exit, stderr } = await typed.ended

    expect(Number(onJoined)).toBeGreaterThan(0)
    expect(onJoined).toBe(onFirst)
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain("m3 has no copies of CockroachDB's data yet")
    expect(exit, stderr).toBe(0)
  })

  test('once a lost master is reinstalled, the database can do without another one', async () => {
    await untilIamPassesDcosCheck(site.lab)

    await site.loseAndReinstall('m2')

    // The member that m3 was before the last test is dead too, and is not this run's to retire.
    const listRetired = 'SELECT count(*) FROM crdb_internal.gossip_liveness WHERE decommissioning;'
    expect(await runIamSql(site.lab, listRetired)).toBe('count\n1\n')
    const advice = await type('check iam-replicated --fail-on warning', 3)
    expect(advice).toContain('(10.77.0.13) is dead and not retired')
    await type(/dcosctl (node exec .*--host=\S+)/.exec(advice)?.[1] ?? advice)
    await expect.poll(() => type('check iam-replicated'), { timeout: 30_000 }).not.toContain('not retired')

    await kill('m3')
    await expect.poll(() => listIamUsers(site.lab, 'm2'), { timeout: 60_000 }).toHaveLength(253)
  })

  test('`check` fails without a majority, although the last member counts no missing copies', async () => {
    await kill('m2')
    const metrics = () => on('m1', "curl -fsS 127.0.0.1:8090/_status/vars | grep -E '^ranges_un' | cut -d' ' -f2")
    await expect
      .poll(() => on('m1', 'curl -s 127.0.0.1:8090/_status/vars'), { timeout: 60_000 })
      .toMatch(/^liveness_livenodes 0/m)
    await expect.poll(metrics, { timeout: 60_000, interval: 1000 }).toBe('0.0\n0.0')

    const { exit, stdout } = await site.operator.dcosctl(['check', 'iam-replicated'])

    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/m1.*no contact with a majority/)
    expect(exit).toBe(3)
  })
})
