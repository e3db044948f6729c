// Reads and writes the etcd and the IAM database of a lab that was started with `databases`.
import { until } from './deadline.ts'
import type { Lab } from './lab.ts'
import { buildAddUserSql } from './services/first-databases.ts'

async function run(lab: Lab, master: string, script: string, input = ''): Promise<string> {
  const { exit, stdout, stderr } = await lab.node(master).exec(script, { input })
  if (exit !== 0) throw new Error(`On ${master} this failed with exit ${exit}: ${script}\n${stderr}`)
  return stdout
}

const etcdctl = '/opt/mesosphere/bin/etcdctl'
const sql = 'timeout 20 /opt/mesosphere/bin/cockroach sql --insecure --host=$(cat /etc/lab/address)'
const quote = (word: string) => `'${word.replaceAll("'", "'\\''")}'`

export async function putEtcdKey(lab: Lab, key: string, value: string, master = 'm1'): Promise<void> {
  await run(lab, master, `${etcdctl} put -- ${quote(key)} ${quote(value)}`)
}

/** Undefined where there is no such key. Throws where etcd does not answer. */
export async function getEtcdKey(lab: Lab, key: string, master = 'm1'): Promise<string | undefined> {
  const said = await run(lab, master, `${etcdctl} get -- ${quote(key)}`)
  return said === '' ? undefined : said.slice(key.length + 1, -1)
}

/** Returns the answers, with tabs between their columns. */
export const runIamSql = (lab: Lab, statements: string, master = 'm1'): Promise<string> =>
  run(lab, master, `${sql} --database=iam --format=tsv`, statements)

export async function addIamUser(lab: Lab, uid: string, master = 'm1'): Promise<void> {
  await runIamSql(lab, buildAddUserSql(uid), master)
}

/** Sorted. A lab starts with `bootstrapuser`, a new cluster with nobody. */
export async function listIamUsers(lab: Lab, master = 'm1'): Promise<readonly string[]> {
  const rows = await runIamSql(lab, 'SELECT uid FROM users ORDER BY uid;', master)
  return rows.split('\n').slice(1, -1)
}

/** Waits until etcd, the IAM database and the units that need them serve on every master. */
export async function untilDatabasesServe(lab: Lab, seconds = 120): Promise<void> {
  const script = `systemctl is-active dcos-adminrouter && { [ ! -e ${etcdctl} ] || ${etcdctl} endpoint health; } &&
    ${sql} -e 'SHOW TABLES FROM iam'`
  for (const { name, role } of lab.description.nodes)
    if (role === 'master')
      await until(
        `the databases serve on ${name}`,
        seconds,
        async () => (await lab.node(name).exec(script)).exit === 0,
        1000,
      )
}

/** Waits until each master holds a copy of every range. */
export async function untilIamHasAllCopies(lab: Lab, seconds = 240): Promise<void> {
  const masters = lab.description.nodes.filter(({ role }) => role === 'master').length
  // `replicas` lists stores. If two members join at once, the id of a store can differ from that of its node.
  const lacking = `SELECT count(*) FROM crdb_internal.ranges_no_leases WHERE ${masters} > (
    SELECT count(*) FROM crdb_internal.gossip_nodes JOIN crdb_internal.kv_store_status USING (node_id)
    WHERE is_live AND store_id = ANY replicas);`
  const hasAll = async () => (await runIamSql(lab, lacking).catch(() => '')) === 'count\n0\n'
  await until('CockroachDB has all copies', seconds, hasAll, 2000)
}

/**
 * Also waits until DC/OS' own check knows that. It counts the last report of a lost member too,
 * so it never passes again if that member missed a copy in its last seconds.
 */
export async function untilIamPassesDcosCheck(lab: Lab, seconds = 240): Promise<void> {
  await untilIamHasAllCopies(lab, seconds)
  const check = '/opt/mesosphere/bin/dcos-check-runner check node-poststart cockroachdb_replication'
  const passes = async () => (await lab.node('m1').exec(check)).exit === 0
  await until("DC/OS' check of CockroachDB passes", seconds, passes, 2000)
}
