// What the masters of a lab with databases hold of them before their first boot.
import type { NodeFile } from '../node-files.ts'
import { etcdPaths, formatInitialCluster } from './etcd-discovery.ts'
import type { NodeSpec } from './install.ts'
import { isSince } from './node-config.ts'

/** Much less than the IAM's own. Several masters may load it at once, and `users` comes last, as the sign that all is there. */
export const iamSchema = `CREATE TABLE IF NOT EXISTS acls (id SERIAL PRIMARY KEY, rid STRING NOT NULL);
CREATE TABLE IF NOT EXISTS users (id SERIAL PRIMARY KEY, uid STRING NOT NULL UNIQUE, passwordhash STRING);
`

export const buildAddUserSql = (uid: string): string =>
  `INSERT INTO users (uid, passwordhash) VALUES ('${uid}', '$6$rounds=656000$simulated');\n`

export function firstDatabaseFiles({ name, masters, version }: NodeSpec): readonly NodeFile[] {
  const users = { path: '/var/lib/dcos/bouncer/first-users.sql', content: buildAddUserSql('bootstrapuser') }
  // All are members of etcd already. CockroachDB forms its cluster as after an installation.
  const etcd = [
    { path: etcdPaths.data, folderOf: 'dcos_etcd', mode: 0o700 },
    { path: etcdPaths.initialNodes, content: formatInitialCluster(masters.map(master => master.address)) },
    { path: etcdPaths.initialState, content: 'new' },
  ]
  return [
    ...(isSince(version, 1, 13) && name === masters[0]?.name ? [users] : []),
    ...(isSince(version, 2, 1) ? etcd : []),
  ]
}
