// The pkgpanda packages of a simulated DC/OS version: what is in them, and their ids.
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { zookeeperFiles } from '../zookeeper-of-dcos.ts'
import { iamSchema } from './first-databases.ts'
import { componentsOf, isSince } from './node-config.ts'
import { cockroachConfigService, cockroachConfigTimer, poststartService, poststartTimer, unitFile } from './units.ts'

type PackageFile = { readonly path: string; readonly content: string | Buffer; readonly mode: number }
export type Package = { readonly name: string; readonly id: string; readonly files: readonly PackageFile[] }

type Contents = { readonly name: string; readonly files: readonly PackageFile[] }

const script = async (path: string, source: string): Promise<PackageFile> => ({
  path,
  content: await readFile(new URL(`node-files/${source}`, import.meta.url), 'utf8'),
  mode: 0o755,
})
const data = (path: string, content: string | Buffer): PackageFile => ({ path, content, mode: 0o644 })
const unit = (folder: string, name: string): PackageFile => data(`${folder}/${name}.service`, unitFile(name))

const ofMaster = 'dcos.target.wants_master'
const ofSlave = 'dcos.target.wants_slave'
/** A role of the lab's own, which the masters of a lab with databases have. So all labs have the same packages. */
const withDatabases = 'dcos.target.wants_databases'

async function contents(version: string, masters: number): Promise<readonly Contents[]> {
  const { mesos, marathon } = componentsOf(version)
  const bootstrapId = createHash('sha1').update(`bootstrap ${version}`).digest('hex')
  // "version" stands on its own line, in quotes: vendor scripts read it with grep and cut
  const versionFile = {
    version,
    'dcos-image-commit': imageCommit(version),
    'bootstrap-id': bootstrapId,
    'dcos-variant': 'open',
  }
  return [
    { name: 'dcos-metadata', files: [data('etc/dcos-version.json', `${JSON.stringify(versionFile, null, 2)}\n`)] },
    {
      name: 'mesos',
      files: [
        await script('bin/mesos-master', 'mesos-master.sh'),
        await script('bin/start_mesos.sh', 'start_mesos.sh'),
        data('etc/mesos-version', `${mesos}\n`),
        data('include/mesos-version.hpp', `#define MESOS_VERSION "${mesos}"\n`),
        data('lib/libltdl.so.7', 'simulated\n'),
        unit(ofMaster, 'dcos-mesos-master'),
        unit(ofSlave, 'dcos-mesos-slave'),
      ],
    },
    {
      name: 'exhibitor',
      files: [
        await script('bin/dcos-zk', 'dcos-zk.sh'),
        data('etc/zookeeper-version', '3.4.14\n'),
        unit(ofMaster, 'dcos-exhibitor'),
        ...zookeeperFiles().map(({ path, content }) => data(`usr/zookeeper/${path}`, content)),
      ],
    },
    { name: 'marathon', files: [data('etc/marathon-version', `${marathon}\n`), unit(ofMaster, 'dcos-marathon')] },
    { name: 'metronome', files: [unit(ofMaster, 'dcos-metronome')] },
    // The IAM database came to DC/OS OSS with 1.13, etcd with 2.1 (dcos/dcos packages/).
    ...(isSince(version, 1, 13) ? await iam() : []),
    ...(isSince(version, 2, 1) ? [await etcd()] : []),
    {
      name: 'dcos-net',
      files: [
        await script('bin/getent', 'getent.sh'),
        await script('bin/dcos-net-env', 'dcos-net-env.sh'),
        unit('dcos.target.wants', 'dcos-net'),
        ...(isSince(version, 2, 1) ? [unit('dcos.target.wants', 'dcos-calico-bird')] : []),
      ],
    },
    await checks(version),
    { name: 'bootstrap', files: [await script('bin/bootstrap', 'bootstrap.sh')] },
    {
      name: 'pkgpanda',
      files: [
        await script('bin/pkgpanda', 'pkgpanda.sh'),
        await script('titled-server.sh', 'titled-server.sh'),
        unit('dcos.target.wants', 'dcos-pkgpanda-api'),
      ],
    },
    {
      name: 'dcos-config',
      files: [
        await script('bin/dcos-shell', 'dcos-shell.sh'),
        data('etc/mesos-master', 'MESOS_WORK_DIR=/var/lib/dcos/mesos/master\n'),
        data('etc/mesos-slave-common', 'MESOS_WORK_DIR=/var/lib/mesos/slave\n'),
        data('etc/master_count', `${masters}\n`),
      ],
    },
  ]
}

/** Until 1.11, dcos-diagnostics ran the checks; 1.10 had no timer for them (dcos/dcos packages/dcos-checks, dcos-check-runner). */
async function checks(version: string): Promise<Contents> {
  const runner = isSince(version, 1, 12) ? 'dcos-check-runner' : 'dcos-diagnostics'
  const config = isSince(version, 1, 12) ? 'dcos-check-config' : 'dcos-diagnostics-runner-config'
  const wants = 'dcos.target.wants/dcos-checks-poststart'
  const timed = [data(`${wants}.service`, poststartService(runner)), data(`${wants}.timer`, poststartTimer)]
  return {
    name: runner,
    files: [
      await script(`bin/${runner}`, 'dcos-check-runner.sh'),
      data(`etc/${config}.json`, '{"node_checks": {}}\n'),
      ...(isSince(version, 1, 11) ? timed : []),
    ],
  }
}

const iam = async (): Promise<readonly Contents[]> => [
  {
    name: 'cockroach',
    files: [
      await script('bin/cockroach', 'real-cockroach.sh'),
      await script('bin/cockroach.sh', 'cockroach.sh'),
      await script('cockroach-config.sh', 'cockroach-config.sh'),
      await script('bin/iam-database-backup', 'iam-database-backup.sh'),
      await script('bin/iam-database-restore', 'iam-database-restore.sh'),
      unit(withDatabases, 'dcos-cockroach'),
      data(`${withDatabases}/dcos-cockroachdb-config-change.service`, cockroachConfigService),
      data(`${withDatabases}/dcos-cockroachdb-config-change.timer`, cockroachConfigTimer),
    ],
  },
  {
    name: 'bouncer',
    files: [
      await script('bouncer.sh', 'bouncer.sh'),
      data('iam-schema.sql', iamSchema),
      unit(withDatabases, 'dcos-bouncer'),
      unit(withDatabases, 'dcos-adminrouter'),
    ],
  },
]

const etcd = async (): Promise<Contents> => ({
  name: 'etcd',
  files: [
    await script('bin/dcos-etcdctl', 'dcos-etcdctl.sh'),
    await script('dcos-etcdctl-on-etcd', 'dcos-etcdctl-on-etcd.sh'),
    await script('bin/etcd.sh', 'etcd.sh'),
    await script('bin/etcd', 'real-etcd.sh'),
    await script('bin/etcdctl', 'real-etcd.sh'),
    unit(withDatabases, 'dcos-etcd'),
  ],
})

export const imageCommit = (version: string): string => createHash('sha1').update(`commit ${version}`).digest('hex')

/** Every package of that version, before `configurePackages`. The same arguments give the same ids, wherever they are asked. */
export async function packagesOf(version: string, masters: number): Promise<readonly Package[]> {
  return (await contents(version, masters)).map(({ name, files }) => {
    const info = data('pkginfo.json', `${JSON.stringify({ environment: {}, simulated: true })}\n`)
    const all = [...files, info]
    // packages whose content comes from the cluster's configuration are named so by DC/OS
    const prefix = name === 'dcos-config' || name === 'dcos-metadata' ? 'setup_' : ''
    const digest = createHash('sha1').update(version)
    for (const { path, content } of all) digest.update(path).update(content)
    return { name, id: `${name}--${prefix}${digest.digest('hex')}`, files: all }
  })
}
