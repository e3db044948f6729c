// @module-tag extended
// A real etcd and a real CockroachDB are restored on real hosts. Each test goes on where the one before it left the cluster.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { databasesMissing } from '../../lab/cockroach-program.ts'
import { addIamUser, getEtcdKey, listIamUsers, putEtcdKey, untilDatabasesServe } from '../../lab/databases.ts'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { mastersOf, onNode } from '../helpers/lab-cluster.ts'
import { expectSuccess, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { all, drive, untilTold } from '../helpers/run-story.ts'

describe('restores of etcd and IAM', unless(labUnavailable({ s3: false }) ?? databasesMissing()), () => {
  let root = ''
  let lab: Lab
  let operator: Operator
  let backup = ''

  /** Returns stdout, with its lines joined. */
  const dcosctl = async (...args: readonly string[]) =>
    (await expectSuccess(operator, args, { timeout: 240 })).replaceAll(/\s+/g, ' ')
  const onMasters = (script: string) => Promise.all(mastersOf(lab).map(node => onNode(lab, node, script)))
  const keyOnMasters = (key: string) => Promise.all(mastersOf(lab).map(node => getEtcdKey(lab, key, node)))
  const deleteKey = () => onNode(lab, 'm1', '/opt/mesosphere/bin/etcdctl del /calico/pool')
  const deleteUsers = () =>
    onNode(lab, 'm1', '/opt/mesosphere/bin/iam-database-restore /opt/mesosphere/active/bouncer/iam-schema.sql 2>&1')

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'dcosctl-databases-'))
    lab = await labUp({ dir: join(root, 'lab'), masters: 3, agents: 1, s3: false, databases: true })
    operator = operatorOf(lab)
    await untilDatabasesServe(lab)
    await untilWell(operator)
    await putEtcdKey(lab, '/calico/pool', 'blue')
    await addIamUser(lab, 'ada')
    await dcosctl('backup')
    backup = operator.runs().at(-1) ?? ''
  })

  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(root, { recursive: true, force: true })
  })

  test('`status` names an alarm of etcd', async () => {
    const api = 'curl -fsS localhost:2379/v3/maintenance'
    await onNode(
      lab,
      'm1',
      `id=$(${api}/status -d {} | grep -oP 'member_id":"\\K[0-9]+')
      ${api}/alarm -d '{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"'$id'"}'`,
    )

    const { stdout } = await operator.dcosctl(['status'])
    await onNode(lab, 'm1', '/opt/mesosphere/bin/etcdctl alarm disarm')

    expect(stdout).toMatch(/^etcd on m\d reports that it is not healthy.*NOSPACE/s)
    expect(await dcosctl('status')).not.toContain('etcd')
  })

  test('a drill on a master loads the snapshot, and leaves nothing', async () => {
    const printed = await dcosctl('backup', 'verify', '--drill-on', 'm2')

    expect(printed).toMatch(/A scratch etcd 3\.\S+ on m2 started from it: 1 key compared/)
    expect(await onNode(lab, 'm2', 'ls /var/tmp | grep dcosctl; pgrep -cx etcd')).toBe('1\n')
  })

  test('a deleted key comes back from a saved plan, although etcd has no quorum', async () => {
    await deleteKey()
    await putEtcdKey(lab, '/newer', 'x')
    await expect.poll(() => getEtcdKey(lab, '/newer', 'm3')).toBe('x')
    for (const node of ['m1', 'm2']) await onNode(lab, node, 'systemctl stop dcos-etcd')
    const file = join(root, 'plan.json')

    const plan = await dcosctl('restore', backup, '--only', 'etcd', '--plan', '--out', file)
    const ending = await dcosctl('restore', file, '--confirm', 'lab')

    expect(plan).toContain('Added: 1 key (/calico/pool).')
    expect(plan).toContain('Lost: 1 key (/newer).')
    expect(await keyOnMasters('/calico/pool')).toEqual(['blue', 'blue', 'blue'])
    expect(await getEtcdKey(lab, '/newer')).toBeUndefined()
    expect(ending).toMatch(new RegExp(`Not restored: [^.]*the IAM database.* dcosctl backup show ${backup}`))
    expect(await dcosctl('backup', 'show', backup)).toContain(`dcosctl restore ${backup} --only iam`)
  })

  test('it also comes back if dcosctl is killed in the swap and resumed', async () => {
    await deleteKey()
    const typed = drive(operator, ['restore', backup, '--only', 'etcd', '--confirm', 'lab'])
    await until('the data was swapped', 120, () => typed.output.includes('switched on'), 20)
    typed.kill('SIGKILL')
    await typed.ended

    await dcosctl('run', 'resume')

    expect(all(await operator.journalOf(), 'brought-back')).toMatchObject([{ part: 'swap/while-stopped' }])
    expect(await keyOnMasters('/calico/pool')).toEqual(['blue', 'blue', 'blue'])
    expect(await onMasters('ls /etc/systemd/system | grep dcosctl || true')).toEqual(['', '', ''])
  })

  test('a deleted user comes back, the old database is saved, and a stopped Admin Router stays stopped', async () => {
    await deleteUsers()
    await addIamUser(lab, 'bob')
    await onNode(lab, 'm3', 'systemctl stop dcos-adminrouter')
    const routers = () => onMasters('systemctl show -p MainPID dcos-adminrouter')
    const before = await routers()

    const plan = await dcosctl('restore', backup, '--only', 'iam', '--plan')
    const ending = await dcosctl('restore', backup, '--only', 'iam', '--confirm', 'lab')

    const saved = `/var/lib/dcosctl/${operator.runs().at(-1)}/iam-before.sql`
    expect(plan).toMatch(/2 deleted users can log in again:\s+- ada\s+- bootstrapuser/)
    expect(plan).toContain('Lost: 1 user (bob).')
    expect(await listIamUsers(lab, 'm3')).toEqual(['ada', 'bootstrapuser'])
    expect(ending).toContain(`${saved} on m1`)
    expect(await onNode(lab, 'm1', `stat -c '%U %a' ${saved}; grep -c "'bob'" ${saved}`)).toBe('root 600\n1\n')
    expect((await routers()).map((pid, at) => pid === before[at])).toEqual([false, false, true])
    await onNode(lab, 'm3', 'systemctl start dcos-adminrouter')
  })

  test('it also comes back if dcosctl is killed while the dump is loaded, and no copy of the dump stays', async () => {
    await deleteUsers()
    const typed = drive(operator, ['restore', backup, '--only', 'iam', '--confirm', 'lab'])
    await untilTold(typed, 'step-started', ({ part }) => part === 'iam/restore', 120)
    await until('the dump is being loaded', 60, () => typed.output.includes('loading the dump'), 20)
    typed.kill('SIGKILL')
    await typed.ended
    await until('the master has finished alone', 60, async () => (await listIamUsers(lab).catch(() => [])).length > 0)

    await dcosctl('run', 'resume')

    expect(await listIamUsers(lab, 'm2')).toEqual(['ada', 'bootstrapuser'])
    expect(await onNode(lab, 'm1', `grep -rl "'ada'" /run/dcosctl /var/lib/dcosctl || true`)).toBe('')
    await untilDatabasesServe(lab)
    await dcosctl('backup')
  })
})
