// The lab as tests use it: bring it up or join one that runs, act in it as the operator, break it, end it.
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process'
import { isDeepStrictEqual } from 'node:util'
import { type Argv, command, type Ended } from './command.ts'
import { type LabDescription, readDescription, writeDescription } from './description.ts'
import { parseProfiles } from './host-profiles.ts'
import { defaultDirectory, type LabPaths, labPaths } from './paths.ts'
import { type Say, sayOnStderr } from './say.ts'
import { needsSimulatedMesos } from './services/faults.ts'
import { down, supervisorOf, up } from './start-supervisor.ts'
import { type LabSpec, newAddressOf, type Role } from './topology.ts'
import { ask, endedSchema, type LabStatus, statusSchema } from './wire.ts'

export { labUnavailable } from './requirements.ts'

export interface LabOptions extends Partial<LabSpec> {
  readonly dir?: string
  /** Take the lab that runs in `dir` where it has the same hosts and version, as it is (`reset()` gives fresh disks). */
  readonly reuse?: boolean
  readonly log?: Say
}

export interface ExecOptions {
  readonly env?: NodeJS.ProcessEnv
  readonly cwd?: string
  readonly input?: string | Buffer
  /** Seconds; after them the command and its children are killed and the promise is rejected. */
  readonly timeout?: number
}

const faultSeconds = 120
const ownDirectories = new Set<string>()

/** The labs from `labUp` that still run. */
export const listOwnLabs = (): readonly Lab[] => [...ownDirectories].flatMap(dir => attach(dir) ?? [])

/** Throws, leaving nothing behind, where the lab can't be brought up. */
export async function labUp(options: LabOptions = {}): Promise<Lab> {
  const {
    hosts = 0,
    masters = hosts > 0 ? 0 : 3,
    agents = hosts > 0 ? 0 : 3,
    version = '2.1.1',
    light = false,
    databases = false,
    docker = false,
    system = 'debian-12',
    loadBalancer = false,
    plainProcesses = false,
    mesos = process.env.LAB_MESOS === 'real' && !light && masters > 0 ? 'real' : 'simulated',
    profiles = parseProfiles(light ? '' : (process.env.LAB_PROFILE ?? '')),
    dir = defaultDirectory,
    log = sayOnStderr,
  } = options
  const spec = {
    masters,
    agents,
    hosts,
    version,
    s3: options.s3 ?? !light,
    light,
    mesos,
    databases,
    docker,
    system,
    loadBalancer,
    plainProcesses,
    profiles,
  }
  ownDirectories.add(dir)
  const running = options.reuse && !loadBalancer && !plainProcesses ? attach(dir) : undefined
  if (running?.matches(spec)) return running
  await up(dir, spec, log)
  const lab = attach(dir)
  if (!lab) throw new Error(`The lab in ${dir} was up and is gone again.`)
  return lab
}

/** The lab that runs in this directory, or undefined. */
export function attach(dir: string = defaultDirectory): Lab | undefined {
  const paths = labPaths(dir)
  const description = readDescription(paths.description)
  if (!description || supervisorOf(paths) !== description.supervisor) return undefined
  return new Lab(paths, description)
}

export class Lab {
  readonly paths: LabPaths
  readonly description: LabDescription

  constructor(paths: LabPaths, description: LabDescription) {
    this.paths = paths
    this.description = description
  }

  matches({
    masters,
    agents,
    hosts,
    version,
    s3,
    mesos,
    light = false,
    databases = false,
    docker = false,
    system = 'debian-12',
    profiles = {},
  }: LabSpec): boolean {
    const { nodes, ...own } = this.description
    const count = (role: Role) => nodes.filter(node => node.role === role).length
    return (
      count('master') === masters &&
      count('agent') === agents &&
      count('host') === hosts &&
      own.version === version &&
      (own.mesos ?? 'simulated') === mesos &&
      (own.databases ?? false) === databases &&
      (own.docker ?? false) === docker &&
      (own.system ?? 'debian-12') === system &&
      isDeepStrictEqual(own.profiles ?? {}, profiles) &&
      own.light === light &&
      (own.s3 !== null) === s3
    )
  }

  /** Words that go before a command to run it on the operator's workstation: this machine's files, the lab's network. */
  get operator(): Argv {
    const { light, supervisor } = this.description
    if (!light) return ['nsenter', `--net=/proc/${supervisor}/ns/net`, '--']
    if (process.getuid?.() === 0) return ['env', '--']
    return ['nsenter', `--target=${supervisor}`, '--user', '--net', '--preserve-credentials', '--']
  }

  /** On the operator's workstation, to its end. */
  exec(argv: readonly string[], { timeout = 120, ...options }: ExecOptions = {}): Promise<Ended> {
    return command([...this.operator, ...argv], { ...options, seconds: timeout })
  }

  /** On the operator's workstation; leads a process group of its own, so that `process.kill(-pid)` takes all of it. */
  spawn(argv: readonly string[], options: SpawnOptions = {}): ChildProcess {
    const [file, ...args] = this.operator
    return spawn(file, [...args, ...argv], { ...options, detached: true })
  }

  /** The arguments of ssh that log into a node as the operator does. */
  sshArgv(node: string): Argv {
    const { user, identityFile, knownHostsFile } = this.description.ssh
    const options = ['BatchMode=yes', 'IdentitiesOnly=yes', `UserKnownHostsFile=${knownHostsFile}`, 'ConnectTimeout=10']
    const flags = ['-F', '/dev/null', '-i', identityFile, ...options.flatMap(option => ['-o', option])]
    return ['ssh', ...flags, `${user}@${this.node(node).address}`]
  }

  node(name: string): LabHost {
    const found = this.description.nodes.find(node => node.name === name)
    if (!found) throw new Error(`There is no node called '${name}' in this lab.`)
    const run = async (script: string, { input, timeout = 30 }: { input?: string; timeout?: number } = {}) => {
      const request = { ask: 'run' as const, node: name, script, input, seconds: timeout }
      return endedSchema.parse(await ask(this.paths.socket, request, { seconds: timeout + 5 }))
    }
    return {
      ...found,
      disk: `/proc/${this.description.supervisor}/root${this.paths.nodes}/${name}/root`,
      exec: run,
      powerCut: () => this.fault('power-cut', name),
      boot: () => this.fault('power-on', name),
      reboot: () => this.fault('reboot', name),
    }
  }

  /** Ends when the fault is there (or gone): a node that boots answers on ssh by then. */
  async fault(fault: string, node: string, state: 'on' | 'off' = 'on'): Promise<void> {
    if (this.description.mesos === 'real' && needsSimulatedMesos(fault))
      throw new Error(`The fault '${fault}' needs the simulated Mesos, and this lab has the real one.`)
    await ask(this.paths.socket, { ask: 'fault', fault, node, on: state === 'on' }, { seconds: faultSeconds })
    if (fault !== 'new-address') return
    for (const each of this.description.nodes) if (each.name === node) each.address = newAddressOf(each)
    writeDescription(this.paths.description, this.description)
  }

  async status(): Promise<LabStatus> {
    return statusSchema.parse(await ask(this.paths.socket, { ask: 'status' }, { seconds: 30 }))
  }

  /** All nodes with fresh disks and without faults; S3 keeps its objects. */
  async reset(): Promise<void> {
    await ask(this.paths.socket, { ask: 'reset' }, { seconds: faultSeconds })
  }

  down(): Promise<void> {
    return down(this.paths.root)
  }
}

export interface LabHost {
  readonly name: string
  readonly role: Role
  readonly address: string
  /** The node's root directory as this machine sees it; there also while the node is off. */
  readonly disk: string
  /** A shell script as root in the node, without ssh. `timeout` in seconds. */
  exec(script: string, options?: { input?: string; timeout?: number }): Promise<Ended>
  powerCut(): Promise<void>
  boot(): Promise<void>
  reboot(): Promise<void>
}
