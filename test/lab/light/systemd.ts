// Simulated systemd of one light node: really starts, stops, restarts and times its units, as children of this process.
import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { closeSync, existsSync, openSync } from 'node:fs'
import { uptime } from 'node:os'
import { join } from 'node:path'
import { exitStatus } from '../command.ts'
import { inNode } from './in-node.ts'
import { endFamily } from './processes.ts'
import { type Command, readService, type Service, timerPeriod, unitFiles, unitText, wantedBy } from './unit-file.ts'

/** Seconds between SIGTERM and SIGKILL; the full lab's nodes have the same (image/customise.sh). */
const stopSeconds = 20

type Active = 'inactive' | 'activating' | 'active' | 'deactivating' | 'failed'

interface Unit {
  readonly name: string
  /** Of a unit that `systemd-run` made; it is forgotten when it has ended. Others are read from their file at each start. */
  readonly transient?: Service | undefined
  active: Active
  sub: string
  invocation: string
  process?: ChildProcess | undefined
  /** Of a timer until it fires, of a service until it is started again. */
  alarm?: NodeJS.Timeout | undefined
  starting?: Promise<string | undefined> | undefined
}

export interface Place {
  /** The node's root directory; `/` for this machine itself. */
  readonly root: string
  /** Where the output of each unit goes. */
  readonly logs: string
}

export class SimulatedSystemd {
  readonly place: Place
  readonly #units = new Map<string, Unit>()
  readonly #messages = new Map<string, string[]>()

  constructor(place: Place) {
    this.place = place
  }

  get units(): readonly Pick<Unit, 'name' | 'active' | 'sub' | 'process'>[] {
    return [...this.#units.values()].toSorted((a, b) => a.name.localeCompare(b.name))
  }

  properties(name: string): Readonly<Record<string, string>> {
    const unit = this.#units.get(name)
    const isLoaded = unit?.transient !== undefined || unitText(this.place.root, name) !== undefined
    const service = name.endsWith('.service') ? readService(this.place.root, name) : undefined
    const [file = '', ...dropIns] = unitFiles(this.place.root, name)
    return {
      Id: name,
      FragmentPath: file,
      DropInPaths: dropIns.join(' '),
      Transient: unit?.transient ? 'yes' : 'no',
      LoadState: isLoaded || (unit && name.endsWith('.timer')) ? 'loaded' : 'not-found',
      ActiveState: unit?.active ?? 'inactive',
      SubState: unit?.sub ?? 'dead',
      ConditionResult: service && this.#isSkipped(service) ? 'no' : 'yes',
      InvocationID: unit?.invocation ?? '',
      MainPID: String(unit?.process?.pid ?? 0),
      User: service?.main.user ?? '',
      Restart: service?.restartAfter === undefined ? 'no' : 'always',
      Environment: [...(unitText(this.place.root, name) ?? '').matchAll(/^Environment=(.*)$/gm)]
        .map(([, pair]) => pair)
        .join(' '),
      EnvironmentFiles: (service?.environmentFiles ?? [])
        .map(file => `${file} (ignore_errors=yes)`)
        .join('\nEnvironmentFiles='),
    }
  }

  /** What systemd itself has logged about a service, oldest first, as `--output=short-monotonic` prints it. */
  listMessages(name: string): readonly string[] {
    return this.#messages.get(name) ?? []
  }

  #log({ name }: Unit, text: string): void {
    this.#messages.getOrInsert(name, []).push(`[${uptime().toFixed(6)}] node systemd[1]: ${text}`)
  }

  /** Ends once the unit has started. Answers why it has not. */
  start(name: string): Promise<string | undefined> {
    const unit = this.#unit(name)
    // Of a target that is active, it starts what is not.
    if (unit.active === 'active' && !name.endsWith('.target')) return Promise.resolve(undefined)
    unit.starting ??= this.#startKind(unit)
      .catch(error => `${name} can't be started: ${error instanceof Error ? error.message : error}`)
      .finally(() => {
        unit.starting = undefined
      })
    return unit.starting
  }

  #startKind(unit: Unit): Promise<string | undefined> {
    if (unit.name.endsWith('.target')) return this.#startTarget(unit)
    return unit.name.endsWith('.timer') ? this.#startTimer(unit) : this.#startService(unit)
  }

  async #startTimer(unit: Unit): Promise<string | undefined> {
    const period = timerPeriod(this.place.root, unit.name)
    if (period === undefined) return `Unit ${unit.name} not found.`
    become(unit, 'active', 'waiting')
    unit.alarm = setInterval(() => void this.start(serviceOf(unit.name)), period)
    return undefined
  }

  async #startTarget(unit: Unit): Promise<undefined> {
    become(unit, 'active', 'active')
    await Promise.all(wantedBy(this.place.root, unit.name).map(wanted => this.start(wanted)))
  }

  #isSkipped({ onlyWith }: { readonly onlyWith?: string | undefined }): boolean {
    if (!onlyWith) return false
    return existsSync(inNode(this.place.root, onlyWith.replace(/^!/, ''))) === onlyWith.startsWith('!')
  }

  async #startService(unit: Unit): Promise<string | undefined> {
    const { root } = this.place
    clearTimeout(unit.alarm)
    const service = unit.transient ?? readService(root, unit.name)
    if (!service) return `Unit ${unit.name} not found.`
    if (this.#isSkipped(service)) return undefined
    become(unit, 'activating', 'start')
    this.#log(unit, `Starting ${unit.name}...`)
    for (const required of service.requires)
      if (await this.start(required)) {
        this.#rest(unit)
        return `A dependency job for ${unit.name} failed: ${required}.`
      }
    unit.invocation = randomUUID().replaceAll('-', '')
    for (const command of service.before) {
      unit.process = this.#run(unit, service, command)
      const exit = await ended(unit.process)
      if (exit !== 0) return this.#hasEnded(unit, service, exit)
    }
    const child = this.#run(unit, service, service.main)
    unit.process = child
    const end = ended(child).then(exit => this.#hasEnded(unit, service, exit, child))
    if (service.oneshot) return end
    for (const command of service.after) {
      const after = this.#run(unit, service, command)
      await Promise.race([ended(after), end])
      if (after.exitCode === null && after.pid !== undefined) await endFamily(after.pid, stopSeconds)
    }
    if (unit.process !== child) return `Job for ${unit.name} failed. See "journalctl -u ${unit.name}".`
    become(unit, 'active', 'running')
    return undefined
  }

  #run(unit: Unit, { environment }: Service, { argv, user }: Command): ChildProcess {
    const { root, logs } = this.place
    const log = openSync(join(logs, `${unit.name}.log`), 'a')
    const words = root === '/' ? argv : ['chroot', ...(user ? [`--userspec=${user}`] : []), root, ...argv]
    const [file = '', ...args] = words
    const child = spawn(file, args, {
      cwd: '/',
      // A session of its own, by which all that comes of it is found again.
      detached: true,
      stdio: ['ignore', log, log],
      env: {
        PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
        LANG: 'C.UTF-8',
        INVOCATION_ID: unit.invocation,
        ...environment,
      },
    })
    closeSync(log)
    return child
  }

  /** What becomes of a service whose process has ended by itself. Answers why that is a failure. */
  async #hasEnded(unit: Unit, service: Service, exit: number, main?: ChildProcess): Promise<string | undefined> {
    const [child, which] = main ? [main, 'Main'] : [unit.process, 'Control']
    if (unit.process !== child || unit.active === 'deactivating') return undefined
    if (exit !== 0) this.#log(unit, `${unit.name}: ${which} process exited, code=exited, status=${exit}`)
    if (child?.pid !== undefined) await endFamily(child.pid, stopSeconds)
    unit.process = undefined
    if (service.restartAfter !== undefined) {
      become(unit, 'activating', 'auto-restart')
      unit.alarm = setTimeout(() => void this.start(unit.name), service.restartAfter * 1000)
    } else if (exit !== 0) become(unit, 'failed', 'failed')
    else if (service.remains) become(unit, 'active', 'exited')
    else this.#rest(unit)
    return exit === 0 ? undefined : `Job for ${unit.name} failed: exit ${exit}. See "journalctl -u ${unit.name}".`
  }

  /** Ends once nothing of the unit runs any more. A timer takes the service that it would have started with it. */
  async stop(name: string): Promise<void> {
    const unit = this.#units.get(name)
    if (!unit) return
    clearTimeout(unit.alarm)
    if (unit.active === 'failed') return
    const pid = unit.process?.pid
    become(unit, 'deactivating', 'stop-sigterm')
    this.#log(unit, `Stopping ${name}...`)
    if (pid !== undefined) await endFamily(pid, stopSeconds)
    unit.process = undefined
    this.#rest(unit)
    if (name.endsWith('.timer')) this.#units.delete(serviceOf(name))
  }

  resetFailed(name: string): void {
    const unit = this.#units.get(name)
    if (unit?.active === 'failed') this.#rest(unit)
  }

  /** As `systemd-run` does; answers why not. With `after` it starts so many seconds later. */
  async runTransient(name: string, service: Service, after?: number): Promise<string | undefined> {
    if (this.#units.get(name)?.transient || unitText(this.place.root, name) !== undefined)
      return `Failed to start transient service unit: Unit ${name} was already loaded or has a fragment file.`
    this.#units.set(name, { name, transient: service, active: 'inactive', sub: 'dead', invocation: '' })
    if (after === undefined) return this.start(name)
    const timer = this.#unit(name.replace(/\.service$/, '.timer'))
    become(timer, 'active', 'waiting')
    timer.alarm = setTimeout(() => {
      this.#units.delete(timer.name)
      void this.start(name)
    }, after * 1000)
    return undefined
  }

  #unit(name: string): Unit {
    const unit = this.#units.get(name) ?? { name, active: 'inactive', sub: 'dead', invocation: '' }
    this.#units.set(name, unit)
    return unit
  }

  #rest(unit: Unit): void {
    become(unit, 'inactive', 'dead')
    if (unit.transient || unit.name.endsWith('.timer')) this.#units.delete(unit.name)
  }
}

const serviceOf = (timer: string) => timer.replace(/\.timer$/, '.service')

function become(unit: Unit, active: Active, sub: string): void {
  unit.active = active
  unit.sub = sub
}

/** Its exit status, 127 where it could not be started. */
function ended(child: ChildProcess): Promise<number> {
  const { promise, resolve } = Promise.withResolvers<number>()
  child.once('error', () => resolve(127))
  child.once('exit', (code, signal) => resolve(exitStatus(code, signal)))
  return promise
}
