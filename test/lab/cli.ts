// `npm run lab -- …`: the lab from the command line.

import { parseArgs } from 'node:util'
import { ensureConda } from '../utils/conda.ts'
import { ensureArchive } from './archive/archive.ts'
import { cockroachProgram } from './cockroach-program.ts'
import { ensureZookeeperImage } from './containers/images.ts'
import { loadImage, runtimeOf } from './containers/members.ts'
import { ensembleFlags, ensembleUsage, layoutOfFlags } from './ensemble/command-line.ts'
import { startEnsemble } from './ensemble/ensemble.ts'
import { asRoot } from './ensemble/install.ts'
import { installEtcdOfDcos } from './etcd-programs.ts'
import { faultsByName } from './faults.ts'
import { parseProfiles } from './host-profiles.ts'
import { ensureImage } from './image.ts'
import { attach, type Lab, labUp } from './lab.ts'
import { defaultDirectory } from './paths.ts'
import { ensureRealMesos } from './real-mesos/install.ts'
import { labUnavailable } from './requirements.ts'
import { sayOnStderr } from './say.ts'
import { down } from './start-supervisor.ts'
import { type MesosKind, mesosKinds, type System, systems } from './topology.ts'
import { ensureClusterFile, workstationOf } from './workstation.ts'
import { ensureZookeeper } from './zookeeper-of-dcos.ts'
import { releases } from './zookeeper-releases.ts'

const usage = `A small DC/OS cluster of real hosts on this machine (Linux, Debian, root).

  npm run lab -- up [--masters 3] [--agents 3] [--version 2.1.1] [--no-s3] [--mesos real]
                    [--databases]          real etcd and CockroachDB, simulated IAM
                    [--docker]             real Docker, Compose and Podman; also with --hosts
                    [--system debian-13]   or rust-tools, which adds sudo-rs and uutils; else debian-12
                    [--profile el7,a1=coreos+noexec-tmp]   simulated hosts: for all nodes, and for one
  npm run lab -- up --hosts 6 [--no-s3]    plain hosts zk1, zk2, … with nothing of DC/OS
  npm run lab -- ensemble HOST… [FLAGS]    installs and starts ZooKeeper on them
  npm run lab -- archive VERSION [--broken]   prints the flags for dcosctl upgrade
  npm run lab -- load VERSION NODE… [--image KIND] [--start podman] [--broken]   gives them an image of ZooKeeper
  npm run lab -- shell [-- COMMAND…]       where dcosctl, ssh m1 and curl m1:8080 just work
  npm run lab -- exec -- COMMAND…          on the operator's workstation: this machine's files, the lab's network
  npm run lab -- ssh NODE [-- COMMAND…]    into a node, as the operator would
  npm run lab -- fault NAME NODE [on|off]
  npm run lab -- status [--json]
  npm run lab -- logs NODE [--unit UNIT]
  npm run lab -- down
  npm run lab -- image [--mesos real] [--databases] [--docker] [--system NAME]   only build and install what the nodes need

Everywhere: --dir DIRECTORY, where the lab lives (${defaultDirectory}).

${ensembleUsage}

Faults:
${faultsByName.map(({ name, says }) => `  ${name.padEnd(28)} ${says}`).join('\n')}
`

class Usage extends Error {}

const [own, rest] = splitAtDashes(process.argv.slice(2))

try {
  process.exitCode = await run()
} catch (error) {
  const message = error instanceof Error ? error.message : String(error)
  process.stderr.write(error instanceof Usage || isParseError(error) ? `${message}\n\n${usage}` : `lab: ${message}\n`)
  process.exitCode = error instanceof Usage || isParseError(error) ? 2 : 1
}

async function run(): Promise<number> {
  const { values, positionals } = parseArgs({
    args: own,
    allowPositionals: true,
    options: {
      dir: { type: 'string', default: defaultDirectory },
      ...ensembleFlags,
      hosts: { type: 'string' },
      masters: { type: 'string' },
      agents: { type: 'string' },
      version: { type: 'string' },
      'no-s3': { type: 'boolean', default: false },
      mesos: { type: 'string', default: 'simulated' },
      databases: { type: 'boolean', default: false },
      docker: { type: 'boolean', default: false },
      system: { type: 'string', default: 'debian-12' },
      broken: { type: 'boolean', default: false },
      profile: { type: 'string' },
      json: { type: 'boolean', default: false },
      unit: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  const [verb, ...words] = positionals
  if (values.help || verb === undefined || verb === 'help') {
    process.stdout.write(usage)
    return values.help || verb === 'help' ? 0 : 2
  }
  switch (verb) {
    case 'up': {
      const lab = await labUp({
        ...(values.hosts && { hosts: Number(values.hosts) }),
        ...(values.masters && { masters: Number(values.masters) }),
        ...(values.agents && { agents: Number(values.agents) }),
        ...(values.version && { version: values.version }),
        ...(values.profile && { profiles: parseProfiles(values.profile) }),
        mesos: wantMesos(values.mesos),
        databases: values.databases,
        docker: values.docker,
        system: wantSystem(values.system),
        s3: !values['no-s3'],
        dir: values.dir,
      })
      process.stdout.write(`The lab is up: ${lab.paths.description}\n`)
      return 0
    }
    case 'ensemble':
      wantWord(words, 'HOST')
      await startEnsemble(wantLab(values.dir), words, layoutOfFlags(values))
      process.stdout.write(`ZooKeeper serves on ${words.join(', ')}.\n`)
      return 0
    case 'archive':
      return printArchive(wantWord(words, 'VERSION'), values.broken)
    case 'load': {
      const layout = layoutOfFlags({ ...values, version: wantWord(words, 'VERSION') })
      if (layout.version === 'debian') throw new Usage("There is no image with Debian's ZooKeeper.")
      const image = ensureZookeeperImage(layout.image, layout.version, { isBroken: values.broken })
      const lab = wantLab(values.dir)
      await Promise.all(words.slice(1).map(node => asRoot(lab.node(node), loadImage(runtimeOf(layout), image))))
      process.stdout.write(`${image.name}\n`)
      return 0
    }
    case 'shell':
      return shell(wantLab(values.dir))
    case 'exec':
      return inForeground(wantLab(values.dir).operator, wantCommand())
    case 'ssh':
      return ssh(wantLab(values.dir), wantWord(words, 'NODE'))
    case 'fault':
      return fault(wantLab(values.dir), words)
    case 'status':
      return status(wantLab(values.dir), values.json)
    case 'logs':
      return logs(wantLab(values.dir), wantWord(words, 'NODE'), values.unit)
    case 'down':
      await down(values.dir)
      return 0
    case 'image': {
      const why = labUnavailable({ s3: false })
      if (why !== undefined) throw new Error(`No image can be built here: ${why}.`)
      process.stdout.write(
        `${ensureImage(sayOnStderr, { docker: values.docker, system: wantSystem(values.system) })}\n`,
      )
      ensureZookeeper(sayOnStderr)
      if (wantMesos(values.mesos) === 'real') ensureRealMesos(sayOnStderr)
      if (values.databases) {
        ensureConda(cockroachProgram, sayOnStderr)
        installEtcdOfDcos(sayOnStderr)
      }
      return 0
    }
    default:
      throw new Usage(`There is no '${verb}'.`)
  }
}

function printArchive(version: string, isBroken: boolean): number {
  const release = releases.find(each => each === version)
  if (release === undefined) throw new Usage(`There are archives of ${releases.join(', ')}, not of '${version}'.`)
  const { file, sha512 } = ensureArchive(release, { isBroken })
  process.stdout.write(`--to ${release} --archive ${file} --sha512 ${sha512}\n`)
  return 0
}

async function shell(lab: Lab): Promise<number> {
  const workstation = workstationOf(lab)
  await ensureClusterFile(lab, workstation)
  process.chdir(workstation.cwd)
  return inForeground(lab.operator, rest.length > 0 ? rest : ['bash', '--rcfile', '.bashrc'], workstation.env)
}

function ssh(lab: Lab, node: string): number {
  const tty = process.stdin.isTTY && rest.length === 0 ? ['-t'] : []
  const [file, ...args] = lab.sshArgv(node)
  return inForeground(lab.operator, [file, ...tty, ...args, ...rest])
}

async function fault(lab: Lab, words: readonly string[]): Promise<number> {
  const [name, node, state = 'on'] = words
  if (name === undefined || node === undefined) throw new Usage('A fault wants a name and a node.')
  if (state !== 'on' && state !== 'off') throw new Usage(`A fault is switched on or off, not '${state}'.`)
  await lab.fault(name, node, state)
  return 0
}

async function status(lab: Lab, json: boolean): Promise<number> {
  const seen = await lab.status()
  if (json) {
    process.stdout.write(JSON.stringify({ ...lab.description, ...seen }, null, 2) + '\n')
    return 0
  }
  for (const { name, role, address, power, system, boots, faults } of seen.nodes) {
    const state = power === 'on' ? system : 'off'
    const broken = faults.length === 0 ? '' : `  faults: ${faults.join(', ')}`
    process.stdout.write(
      `${name.padEnd(5)} ${role.padEnd(7)} ${address.padEnd(12)} ${state} (boots: ${boots})${broken}\n`,
    )
  }
  process.stdout.write(`bootstrap: ${seen.bootstrap}\nS3: ${seen.s3}\n`)
  return 0
}

async function logs(lab: Lab, node: string, unit: string | undefined): Promise<number> {
  const only = unit === undefined ? '' : ` --unit='${unit.replaceAll("'", "'\\''")}'`
  const { exit, stdout, stderr } = await lab.node(node).exec(`journalctl --no-pager --boot${only}`)
  process.stdout.write(stdout)
  process.stderr.write(stderr)
  return exit
}

/** Becomes the command: its input, terminal, signals and exit status are then its own. */
function inForeground(prefix: readonly string[], argv: readonly string[], env = process.env): never {
  const { execve } = process
  if (!execve) throw new Error(`Node ${process.version} can't become another program (process.execve is missing).`)
  const [file = '', ...args] = [...prefix, ...argv]
  return execve(`/usr/bin/${file}`, [file, ...args], env)
}

function wantLab(dir: string): Lab {
  const lab = attach(dir)
  if (!lab) throw new Error(`No lab runs in ${dir}. Start one: npm run lab -- up`)
  return lab
}

function wantMesos(word: string): MesosKind {
  const kind = mesosKinds.find(each => each === word)
  if (kind === undefined) throw new Usage(`--mesos is ${mesosKinds.join(' or ')}, not '${word}'.`)
  return kind
}

function wantSystem(word: string): System {
  const system = systems.find(each => each === word)
  if (system === undefined) throw new Usage(`--system is one of ${systems.join(', ')}, not '${word}'.`)
  return system
}

function wantWord(words: readonly string[], what: string): string {
  const [word] = words
  if (word === undefined) throw new Usage(`${what} is missing.`)
  return word
}

function wantCommand(): readonly string[] {
  if (rest.length === 0) throw new Usage('The command is missing: exec -- COMMAND…')
  return rest
}

/** What stands after the first `--` belongs to the command that is run, flags included. */
function splitAtDashes(words: readonly string[]): [string[], string[]] {
  const at = words.indexOf('--')
  return at === -1 ? [[...words], []] : [words.slice(0, at), words.slice(at + 1)]
}

function isParseError(error: unknown): boolean {
  return error instanceof Error && 'code' in error && String(error.code).startsWith('ERR_PARSE_ARGS')
}
