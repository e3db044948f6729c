// Guards of TLS, SASL, and the locks where ZooKeeper refuses its own.
import type { Mutation } from '../mutation.ts'

const withServer = ['test/unit/clients/zookeeper/security.test.ts']
const withLocks = ['test/unit/cluster/lock/refused.test.ts']

export const securedZookeeperMutations: readonly Mutation[] = [
  {
    name: 'secured/certificate',
    rule: "A ZooKeeper server's certificate is always verified.",
    file: 'src/clients/zookeeper/session/tls.ts',
    find: '    rejectUnauthorized: true,\n',
    replace: '',
    tests: withServer,
    testTitle: 'is a refusal, and no outage',
  },
  {
    name: 'secured/host-name',
    rule: "A ZooKeeper server's certificate must be for one of its names.",
    file: 'src/clients/zookeeper/session/tls.ts',
    find: '!checkServerIdentity(hostName, serverCertificate)',
    replace: 'hostName',
    tests: withServer,
    testTitle: 'a server with another name',
  },
  {
    name: 'secured/rspauth',
    rule: 'A server must prove that it knows the SASL password.',
    file: 'src/clients/zookeeper/session/sasl.ts',
    find: "parseDirectives(rspauthToken).get('rspauth') !== digestAnswer.rspauth",
    replace: 'false',
    tests: ['test/unit/clients/zookeeper/session/sasl.test.ts'],
  },
  {
    name: 'secured/backup-sees-zookeeper',
    rule: 'A backup that locks the disks looks for a run in ZooKeeper.',
    file: 'src/cluster/lock/acquire.ts',
    find: 'getRunbookTraits(plan).isBackup',
    replace: 'false',
    tests: withLocks,
    testTitle: 'keeps out those who can only read it',
  },
  {
    name: 'secured/restore-sees-zookeeper',
    rule: 'A whole restore that locks only the disks looks for a run in ZooKeeper.',
    file: 'src/cluster/lock/zookeeper-and-disks.ts',
    find: 'if (session && !zookeeperLock)',
    replace: 'if (false)',
    tests: withLocks,
    testTitle: 'keeps out a whole restore that can not',
  },
  {
    name: 'secured/visible-on-disks',
    rule: 'A run that logs in to ZooKeeper is seen by those who can not.',
    file: 'src/cluster/lock/visible-on-disks.ts',
    find: '!(sasl || tls)',
    replace: 'true',
    tests: withLocks,
    testTitle: 'shows itself on the disks',
  },
  {
    name: 'secured/restore-needs-tls',
    rule: 'A whole restore does not begin if its gates could not ask the servers.',
    file: 'src/cluster/lock/session.ts',
    find: ' && !(error instanceof ZookeeperTlsError)',
    replace: '',
    tests: withLocks,
    testTitle: 'without a client certificate',
  },
]
