// A lab and a control host for benches that time whole commands of the installed program.
import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { stringify } from 'yaml'
import { clusterFile } from '../compat/control-host.ts'
import { versionOn } from '../e2e/helpers/lab-cluster.ts'
import { until } from '../lab/deadline.ts'
import { type Lab, type LabOptions, labUp } from '../lab/lab.ts'
import { repository } from '../lab/paths.ts'
import { newestVersion } from '../lab/services/upgrade-script-path.ts'
import { hasKeyAlready } from '../utils/signing.ts'
import { type Cost, cost, run } from './measure.ts'
import type { Proof, Prove } from './proof.ts'

export interface BenchDesk {
  readonly lab: Lab
  readonly folder: string
  /** Today's program. */
  readonly dcosctl: string
  /** Writes the cluster file with these keys in place of the usual ones. Time limits are the defaults. */
  configure(keys?: object): void
  run(argv: readonly string[]): string
  time(argv: readonly string[], prove: Prove): Promise<Cost & { readonly stdout: string }>
  /** Counts the finished backups in the usual store. */
  countBackups(): number
  healthy(): Promise<unknown>
}

/** The program of that checkout, bundled into that folder. */
export function built(checkout: string, folder: string): string {
  execFileSync(process.execPath, [join(checkout, 'bin/build.ts'), folder], { stdio: 'ignore' })
  return join(folder, 'bin/dcosctl')
}

export async function proveUpgraded(lab: Lab): Promise<Proof> {
  const ask = async ({ name }: { readonly name: string }) =>
    [name, [await versionOn(lab, name), newestVersion]] as const
  return Object.fromEntries(await Promise.all(lab.description.nodes.map(ask)))
}

export async function withDesk(options: LabOptions, work: (desk: BenchDesk) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-bench-'))
  const dcosctl = built(repository, join(folder, 'today'))
  const lab = await labUp({ ...options, dir: join(folder, 'lab') })
  const { ssh, s3 } = lab.description
  const env = {
    PATH: `${dirname(process.execPath)}:${process.env.PATH}`,
    HOME: folder,
    LANG: 'C.UTF-8',
    DCOSCTL_CONFIG: join(folder, 'dcosctl.yaml'),
    ...(s3 && { AWS_ACCESS_KEY_ID: s3.accessKey, AWS_SECRET_ACCESS_KEY: s3.secretKey }),
  }
  const usual = {
    ...clusterFile(lab),
    ssh: { user: ssh.user, identities: [ssh.identityFile], knownHosts: [ssh.knownHostsFile] },
    store: { directory: join(folder, 'backups') },
    encryption: 'none',
    checks: { limits: { 'disk-space': 0 } },
    zookeeper: undefined,
    patience: undefined,
  }
  const desk: BenchDesk = {
    lab,
    folder,
    dcosctl,
    configure: keys => writeFileSync(env.DCOSCTL_CONFIG, stringify({ ...usual, ...keys }), { mode: 0o600 }),
    run: argv => run([...lab.operator, ...argv], env),
    time: (argv, prove) => cost([...lab.operator, ...argv], { env, prove }),
    countBackups: () => globSync(join(usual.store.directory, '*/*/manifest.json')).length,
    healthy: () =>
      until(
        'the cluster is healthy',
        300,
        async () => {
          const { exit, stdout } = await lab.exec([dcosctl, 'check'], { env })
          return exit === 0 && stdout.includes(`of ${lab.description.nodes.length} nodes`)
        },
        1000,
      ),
  }
  try {
    hasKeyAlready(join(folder, '.local/state'))
    mkdirSync(usual.store.directory)
    desk.configure()
    await desk.healthy()
    await work(desk)
  } finally {
    await lab.down()
    rmSync(folder, { recursive: true, force: true })
  }
}
