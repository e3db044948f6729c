// Records a DC/OS cluster: backups in every way and store, saved plans, and a paused upgrade.
import { copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Config } from '@oclif/core'
import { stringify } from 'yaml'
import { until } from '../../lab/deadline.ts'
import type { Lab } from '../../lab/lab.ts'
import { clusterFile } from '../control-host.ts'
import { releasedDcosctl } from '../released-dcosctl.ts'
import { loginFlags, pack, type Recorder, writeAgeKey } from './recorder.ts'

export async function recordCluster(lab: Lab, recorder: Recorder, commit: string): Promise<void> {
  const { host, kept, type, record, untilHealthy, backups } = recorder
  const { home } = host
  for (const folder of ['backups-age', 'backups-main', 'backups-nas']) mkdirSync(join(home, folder), { mode: 0o700 })

  writeFileSync(kept('commands.json'), `${JSON.stringify(await surfaceOf(releasedDcosctl(commit)), null, 1)}\n`)
  copyFileSync(join(releasedDcosctl(commit), 'test/compat/json/schema.yaml'), kept('schema.yaml'))

  // Cluster files and keys.
  await until('the first master answers', 60, async () => {
    await type('init', '--master', '10.77.0.11', ...loginFlags)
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
  const [first = '', , stopped = ''] = backups()
  await type('backup', 'verify', first, '--open')
  await type('backup', 'verify', '--config', 'age.yaml', '--identity', 'keys/THROW-AWAY-age.key', '--open')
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

  const fromCopy = ['--store', 'nas', '--config', 'copies.yaml', '--identity', 'keys/THROW-AWAY-age.key']
  await type('restore', 'latest', '--only', 'marathon', ...fromCopy, '--plan', '--out', 'plans/restore-from-copy.json')
  for (const verb of ['list', 'verify', 'copy'])
    await record('json-copies', `backup-${verb}`, ['backup', verb, '--config', 'copies.yaml'])

  const everyNight = ['--cron', '0 2 * * *']
  const config = ['--config', '/home/ops/dcosctl.yaml', '--confirm', 'lab']
  await type('backup', 'schedule', ...everyNight, '--jitter', '10m', ...config)

  // What `--json` prints on a healthy cluster.
  const archive = `backups/lab/${first}/zookeeper/files.tar.zst`
  const logs = `backups/lab/${first}/replicated-log`
  const [replicated = ''] = readdirSync(join(home, logs))
  const healthyAnswers: readonly (readonly [string, readonly string[]])[] = [
    ['check', ['check']],
    ['status', ['status']],
    ['backup-plan', ['backup', '--plan']],
    ['backup', ['backup']],
    ['backup-list', ['backup', 'list']],
    ['backup-show', ['backup', 'show', first]],
    ['backup-verify', ['backup', 'verify', first, '--open']],
    ['backup-verify-all', ['backup', 'verify', '--all']],
    ['backup-diff', ['backup', 'diff', first, stopped]],
    ['backup-diff-stat', ['backup', 'diff', first, stopped, '--stat']],
    ['backup-prune-plan', ['backup', 'prune', '--plan']],
    ['schedule-plan-cron', ['backup', 'schedule', ...everyNight, '--plan']],
    ['schedule-plan-systemd', ['backup', 'schedule', ...everyNight, '--system', 'systemd', '--plan']],
    ['schedule-show', ['backup', 'schedule', 'show']],
    ['upgrade-plan', ['upgrade', '--plan']],
    ['restore-plan', ['restore', first, '--only', 'marathon', '--plan']],
    ['restore', ['restore', first, '--only', 'marathon', '--confirm', 'lab']],
    ['run-list', ['run', 'list']],
    ['run-show', ['run', 'show', first]],
    ['run-log', ['run', 'log', first]],
    ['inspect-zookeeper-stats', ['inspect', 'zookeeper', archive, '--stats']],
    ['inspect-zookeeper-path', ['inspect', 'zookeeper', archive, '--path', '/marathon']],
    ['inspect-zookeeper-log', ['inspect', 'zookeeper', archive, '--log', '--path', '/marathon']],
    ['inspect-replicated-log', ['inspect', 'replicated-log', join(logs, replicated)]],
    ['error-usage', ['backup', '--bogus']],
    ['error-no-backup', ['backup', 'show', '2000-01-01T000000Z-0000']],
    ['error-refused', ['upgrade', '--confirm', 'other']],
  ]
  for (const [name, args] of healthyAnswers) await record('json', name, args)

  // A restore of ZooKeeper whose process is killed while it stops the servers.
  const restoreAll = ['restore', first, '--only', 'zookeeper', '--confirm', 'lab']
  await recorder.killAt(/swap .*> Stop ZooKeeper/, restoreAll, 'state-of-killed-restore')
  await type('run', 'abandon', '--reason', 'museum')
  await untilHealthy()

  // An upgrade that has paused half way through the masters, and a nightly backup beside it, which has the lock in it.
  await lab.fault('registrar-does-not-recover', 'm3')
  await type('upgrade', '--confirm', 'lab')
  for (const [name, args] of [
    ['status', ['status']],
    ['run-list', ['run', 'list']],
    ['run-show', ['run', 'show']],
    ['check', ['check']],
    ['error-locked', ['restore', first, '--only', 'marathon', '--confirm', 'lab']],
  ] as const)
    await record('json-paused', name, args)
  await type('backup')
  const newest = `backups/lab/${backups().at(-1)}/zookeeper/files.tar.zst`
  const { stdout: lock } = await host.dcosctl(['inspect', 'zookeeper', newest, '--path', '/dcosctl', '--json'])
  writeFileSync(kept('lock-znodes.jsonl'), lock)
  const disk = lab.node('m3').disk
  pack(['-C', disk, 'var/lib/dcosctl'], kept('node-m3-var-lib-dcosctl.tar.zst'))

  await download(lab, commit, join(home, 's3'))
}

/** Every command with its arguments and flags, as that release's oclif knows them. */
async function surfaceOf(program: string): Promise<object> {
  const { Config: Theirs }: { Config: typeof Config } = await import(
    pathToFileURL(join(program, 'node_modules/@oclif/core/lib/index.js')).href
  )
  const { commands } = await Theirs.load(program)
  return Object.fromEntries(
    commands
      .toSorted((a, b) => a.id.localeCompare(b.id))
      .map(({ id, aliases, hidden, strict, args, flags }) => [id, { aliases, hidden, strict, args, flags }]),
  )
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
