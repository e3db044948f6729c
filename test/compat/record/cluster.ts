// Records a DC/OS cluster: backups in every way and store, saved plans, and a paused upgrade.
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { until } from '../../lab/deadline.ts'
import type { Lab } from '../../lab/lab.ts'
import { clusterFile } from '../control-host.ts'
import { pack, type Recorder, writeAgeKey } from './recorder.ts'

export async function recordCluster(lab: Lab, recorder: Recorder, commit: string): Promise<void> {
  const { host, kept, type, keepPlan, untilHealthy, backups } = recorder
  const { home } = host
  for (const folder of ['backups-age', 'backups-main', 'backups-nas']) mkdirSync(join(home, folder), { mode: 0o700 })

  // Cluster files and keys.
  await until('the first master answers', 60, async () => {
    await type('init', '--master', '10.77.0.11', ...recorder.host.loginFlags)
    return existsSync(join(home, 'dcosctl.yaml'))
  })
  copyFileSync(join(home, 'dcosctl.yaml'), join(home, 'cluster-files/as-init-wrote-it.yaml'))
  const recipient = writeAgeKey(home)
  const bucket = { bucket: 'dcosctl-lab', endpoint: 'http://10.77.0.2:8087', region: 'us-east-1', pathStyle: true }
  for (const [name, own] of Object.entries({
    dcosctl: { store: { directory: '/home/ops/backups' }, encryption: 'none' },
    age: { store: { directory: '/home/ops/backups-age' }, encryption: [recipient] },
    s3: { store: { s3: { prefix: `${commit}/plain`, ...bucket } }, encryption: 'none' },
    's3-age': { store: { s3: { prefix: `${commit}/age`, ...bucket } }, encryption: [recipient] },
    copies: {
      store: { directory: '/home/ops/backups-main' },
      copies: {
        nas: { directory: '/home/ops/backups-nas' },
        offsite: { s3: { prefix: `${commit}/offsite`, ...bucket } },
      },
      encryption: [recipient],
    },
  }))
    writeFileSync(join(home, `${name}.yaml`), stringify({ ...clusterFile(lab), ...own }), { mode: 0o600 })
  await untilHealthy()

  // Backups in every way and place.
  for (const way of [[], ['--way', 'api'], ['--way', 'stopped']]) await type('backup', ...way)
  for (const config of ['age.yaml', 's3.yaml', 's3-age.yaml', 'copies.yaml']) await type('backup', '--config', config)
  const [first = '', , _stopped = ''] = backups()
  await type('backup', 'verify', first, '--open')
  await type('backup', 'verify', '--config', 'age.yaml', '--age-identity', 'keys/THROW-AWAY-age.key', '--open')
  const remove = 'curl -fsS -X DELETE http://10.77.0.11'
  await lab.node('m1').exec(`${remove}:8080/v2/apps/shop/web; ${remove}:9000/v1/jobs/clean-up`)
  await untilHealthy()

  // Saved plans.
  await type('upgrade', '--plan', '--out', 'plans/upgrade.json')
  for (const [name, ...only] of [
    ['marathon', 'marathon'],
    ['metronome', 'metronome', '--how', 'overwrite'],
    ['path', 'path:/marathon', '--into', '/copy/marathon', '--how', 'mirror'],
    ['zookeeper', 'zookeeper'],
    ['replicated-log', 'replicated-log'],
  ])
    await type('restore', first, '--only', ...only, '--plan', '--out', `plans/restore-${name}.json`)

  const fromCopy = ['--store', 'nas', '--config', 'copies.yaml', '--age-identity', 'keys/THROW-AWAY-age.key']
  await type('restore', 'latest', '--only', 'marathon', ...fromCopy, '--plan', '--out', 'plans/restore-from-copy.json')
  for (const verb of ['verify', 'copy']) await type('backup', verb, '--config', 'copies.yaml')

  const everyNight = ['--cron', '0 2 * * *']
  const config = ['--config', '/home/ops/dcosctl.yaml', '--confirm', 'lab']
  await type('backup', 'schedule', ...everyNight, '--jitter', '10m', ...config)

  await keepPlan('json', 'backup-plan', ['backup', '--plan'])
  await type('backup')
  await type('backup', 'verify', '--all')
  await keepPlan('json', 'upgrade-plan', ['upgrade', '--plan'])
  await keepPlan('json', 'restore-plan', ['restore', first, '--only', 'marathon', '--plan'])
  await type('restore', first, '--only', 'marathon', '--confirm', 'lab')

  // A restore of ZooKeeper whose process is killed while it stops the servers.
  const restoreAll = ['restore', first, '--only', 'zookeeper', '--confirm', 'lab']
  await recorder.killAt(/swap .*> Stop ZooKeeper/, restoreAll, 'state-of-killed-restore')
  await type('run', 'abandon', '--reason', 'museum')
  await untilHealthy()

  // An upgrade that has paused half way through the masters, and a nightly backup beside it, which has the lock in it.
  await lab.fault('registrar-does-not-recover', 'm3')
  await type('upgrade', '--confirm', 'lab')
  await type('backup')
  const newest = `backups/lab/${backups().at(-1)}/zookeeper/files.tar.zst`
  const { stdout: lock } = await host.dcosctl(['inspect', 'zookeeper', newest, '--path', '/dcosctl', '--json'])
  writeFileSync(kept('lock-znodes.jsonl'), lock)
  const disk = lab.node('m3').disk
  pack(['-C', disk, 'var/lib/dcosctl'], kept('node-m3-var-lib-dcosctl.tar.zst'))

  await download(lab, commit, join(home, 's3'))
}

/** What the lab's bucket has below the release's name. */
async function download(lab: Lab, commit: string, to: string): Promise<void> {
  const { s3 } = lab.description
  if (!s3) throw new Error('this lab has no bucket')
  const program = join(import.meta.dirname, '../../e2e/programs/download-backup.ts')
  const env = { ...process.env, AWS_ACCESS_KEY_ID: s3.accessKey, AWS_SECRET_ACCESS_KEY: s3.secretKey }
  const { exit, stderr } = await lab.exec([process.execPath, program, s3.endpoint, s3.bucket, `${commit}/`, to], {
    env,
  })
  if (exit !== 0) throw new Error(`the bucket could not be copied: ${stderr}`)
}
