// Types commands on a control host, and logs what they print.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '../../lab/deadline.ts'
import type { ControlHost } from '../control-host.ts'

export interface Recorder {
  readonly host: ControlHost
  /** Returns a path in what goes into `releases/`. */
  kept(...path: readonly string[]): string
  /** Runs a command, and logs its output and exit code. */
  type(...args: readonly string[]): Promise<void>
  /** Runs a command with `--json`, and returns its answer. */
  ask(...args: readonly string[]): Promise<string>
  /** Keeps what `--plan --json` prints in `folder`, because that may be used as a plan file. */
  keepPlan(folder: string, name: string, args: readonly string[]): Promise<void>
  /** Kills a command as soon as it prints `mark`, and copies its run to `folder` of the home. */
  killAt(mark: RegExp, args: readonly string[], folder: string): Promise<void>
  untilHealthy(): Promise<unknown>
  /** Returns the names of the backups in `backups/`, oldest first. */
  backups(): readonly string[]
}

export function createRecorder(host: ControlHost, output: string, logName: string): Recorder {
  const { home } = host
  const kept = (...path: readonly string[]) => join(output, ...path)
  const log = (printed: string, ending: string, args: readonly string[]) => {
    const line = `${ending}: dcosctl ${args.join(' ')}`
    appendFileSync(kept(logName), `${printed}${line}\n`)
    console.log(line)
  }
  async function ask(...args: readonly string[]): Promise<string> {
    const { exit, stdout } = await host.dcosctl([...args, '--json'])
    log('', `exit ${exit}`, [...args, '--json'])
    return stdout
  }
  for (const folder of ['keys', 'plans', 'cluster-files']) mkdirSync(join(home, folder))
  mkdirSync(join(home, 'backups'), { mode: 0o700 })
  return {
    host,
    kept,
    async type(...args) {
      const { exit, stdout, stderr } = await host.dcosctl(args)
      log(`${stdout}${stderr}`, `exit ${exit}`, args)
    },
    ask,
    async keepPlan(folder, name, args) {
      mkdirSync(kept(folder), { recursive: true })
      writeFileSync(kept(folder, `${name}.json`), await ask(...args))
    },
    async killAt(mark, args, folder) {
      const child = host.start(args)
      let printed = ''
      for (const stream of [child.stdout, child.stderr])
        stream?.on('data', chunk => {
          const wasKilled = mark.test(printed)
          printed += chunk
          if (!wasKilled && mark.test(printed) && child.pid !== undefined) process.kill(-child.pid, 'SIGKILL')
        })
      await once(child, 'close')
      if (!mark.test(printed)) throw new Error(`dcosctl ${args.join(' ')} never printed ${mark}:\n${printed}`)
      log(printed, 'killed', args)
      const runs = join(home, '.local/state/dcosctl/lab/runs')
      const run = readdirSync(runs).toSorted().at(-1) ?? ''
      cpSync(join(runs, run), join(home, folder, run), { recursive: true })
    },
    untilHealthy: () =>
      until('the cluster is healthy', 240, async () => (await host.dcosctl(['check'])).exit === 0, 500),
    backups: () =>
      readdirSync(join(home, 'backups/lab'))
        .filter(name => name.startsWith('20'))
        .toSorted(),
  }
}

/** Writes `keys/THROW-AWAY-age.key`, and returns its recipient. */
export function writeAgeKey(home: string): string {
  const key = execFileSync('age-keygen', { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] })
  const mark = '# THROW-AWAY TEST KEY of the museum: made for these files only, and it opens nothing else.\n'
  writeFileSync(join(home, 'keys/THROW-AWAY-age.key'), `${mark}${key}`, { mode: 0o600 })
  return /age1\w+/.exec(key)?.[0] ?? ''
}

export function pack(args: readonly string[], to: string): void {
  execFileSync('tar', ['-c', '-I', 'zstd -q -19', '-f', to, ...args])
}
