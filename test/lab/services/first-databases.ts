// What the masters of a lab with databases hold of them before their first boot: all are members already.
import type { NodeFile } from '../node-files.ts'
import { type Databases, execute, splitStatements } from './cockroach-sql.ts'
import { cockroachStoreFile, type Store } from './cockroach-store.ts'
import { etcdPaths, formatInitialCluster } from './etcd-discovery.ts'
import type { NodeSpec } from './install.ts'
import { isSince } from './node-config.ts'

/** Much less than the IAM's own. */
export const iamSchema = `CREATE TABLE users (
\tid INT NOT NULL DEFAULT unique_rowid(),
\tuid STRING NOT NULL,
\tpasswordhash STRING NULL,
\tCONSTRAINT "primary" PRIMARY KEY (id ASC),
\tFAMILY "primary" (id, uid, passwordhash)
);

CREATE TABLE acls (
\tid INT NOT NULL DEFAULT unique_rowid(),
\trid STRING NOT NULL,
\tCONSTRAINT "primary" PRIMARY KEY (id ASC),
\tFAMILY "primary" (id, rid)
);
`

export const buildAddUserSql = (id: number, uid: string): string =>
  `INSERT INTO users (id, uid, passwordhash) VALUES\n\t(${id}, '${uid}', '$6$rounds=656000$simulated');\n`

export function firstDatabaseFiles({ address, masters, version, clusterId }: NodeSpec): readonly NodeFile[] {
  const addresses = masters.map(master => master.address)
  const databases = splitStatements(iamSchema + buildAddUserSql(1, 'bootstrapuser')).reduce<Databases>(
    (before, statement) => execute(before, 'iam', statement).databases,
    { iam: {} },
  )
  const members = addresses.map(each => ({ nodeId: each, address: each }))
  const store: Store = { clusterId, nodeId: address, replica: { revision: 0, members, databases } }
  const etcd = [
    { path: etcdPaths.data, folderOf: 'dcos_etcd', mode: 0o700 },
    { path: etcdPaths.initialNodes, content: formatInitialCluster(addresses) },
    { path: etcdPaths.initialState, content: 'new' },
  ]
  return [
    ...(isSince(version, 1, 13) ? [{ path: cockroachStoreFile, content: JSON.stringify(store) }] : []),
    ...(isSince(version, 2, 1) ? etcd : []),
  ]
}
