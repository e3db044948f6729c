// Runs a command as a stranger would: in a fresh clone of what is committed here, inside a minimal Debian with Node.js, npm
// and git, under the limits of a default Docker container.
//   node test/repo/container/run.ts [--share FOLDER] -- COMMAND…
//   node test/repo/container/run.ts --check      only says why that is impossible here, if it is
import { spawnSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { basename, delimiter, dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { mountHierarchy } from '../../lab/cgroups.ts'
import { exitStatus } from '../../lab/command.ts'
import { ensureDebian } from '../../lab/debian-tree.ts'
import { repository } from '../../lab/paths.ts'
import { labUnavailable } from '../../lab/requirements.ts'
import { sayOnStderr } from '../../lab/say.ts'
import { notInstalled } from '../../utils/needs.ts'
import { type Bind, configOf } from './limits.ts'

const scratch = '/var/tmp'
/** OVERLAYFS_SUPER_MAGIC in Linux' magic.h. */
const overlayfs = 0x794c7630
const project = '/root/project'

function unavailable(): string | undefined {
  const why = labUnavailable({ s3: false }) ?? notInstalled(['crun'])
  if (why !== undefined) return why
  return statfsSync(scratch).type === overlayfs ? 'this machine is a container itself' : undefined
}

/** The Node.js and npm that this machine had before the project brought its own. */
function ownTools(): readonly Bind[] {
  const folders = (process.env.PATH ?? '').split(delimiter).filter(folder => !folder.includes('node_modules'))
  const find = (name: string) => {
    const found = folders.map(folder => join(folder, name)).find(path => existsSync(path))
    if (found === undefined) throw new Error(`there is no ${name} on PATH`)
    return realpathSync(found)
  }
  return [
    { from: find('node'), to: '/usr/bin/node', mode: 'ro' },
    { from: dirname(dirname(find('npm'))), to: '/usr/lib/node_modules/npm', mode: 'ro' },
  ]
}

/** Debian's Java trusts what is in here. */
const trustOfJava = '/etc/ssl/certs/java/cacerts'
/** How this machine reaches the network, its registries included. */
const ofTheNetwork = [
  ...['/etc/resolv.conf', '/etc/hosts', '/etc/npmrc', '/etc/ssl/certs/ca-certificates.crt'],
  trustOfJava,
]

function run(command: readonly string[], shared: string | undefined): number {
  const base = ensureDebian(
    { what: 'the image of a container', suite: 'bookworm', packages: ['ca-certificates', 'git'], customise: '' },
    sayOnStderr,
  )
  const work = mkdtempSync(join(scratch, 'dcosctl-container-'))
  try {
    const at = (name: string) => join(work, name)
    for (const folder of ['upper/root', 'upper/usr/bin', 'work', 'root', 'state'])
      mkdirSync(at(folder), { recursive: true })
    for (const tool of ['npm', 'npx'])
      symlinkSync(`../lib/node_modules/npm/bin/${tool}-cli.js`, at(`upper/usr/bin/${tool}`))
    must(['git', 'clone', '--quiet', '--no-hardlinks', repository, at(`upper${project}`)])
    const network = ofTheNetwork.filter(path => existsSync(path)).map(path => ({ from: realpathSync(path), to: path }))
    const binds: readonly Bind[] = [
      ...ownTools(),
      ...network.map(bind => ({ ...bind, mode: 'ro' as const })),
      ...(shared === undefined ? [] : [{ from: shared, to: shared, mode: 'rw' as const }]),
    ]
    const passed = ['http_proxy', 'https_proxy', 'no_proxy', 'NODE_EXTRA_CA_CERTS']
    const env = {
      ...Object.fromEntries(passed.flatMap(name => (process.env[name] ? [[name, process.env[name]]] : []))),
      PATH: '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      HOME: '/root',
      // Or Debian's package ca-certificates-java would write a trust store of its own there.
      ...(existsSync(trustOfJava) && { CACERT_UPDATES: 'disabled' }),
    }
    const config = configOf({ root: at('root'), command, folder: project, env, binds })
    writeFileSync(at('config.json'), JSON.stringify(config))
    return contain(work, base)
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}

/** In namespaces of its own, so that mounts and processes end with us, however we end. Answers the command's exit status. */
function contain(work: string, base: string): number {
  const layers = `lowerdir=${base},upperdir=${work}/upper,workdir=${work}/work`
  const crun = `crun --root ${work}/state --cgroup-manager=disabled run --bundle ${work} ${basename(work)}`
  const script = `mount -t overlay overlay -o ${layers} ${work}/root && ${mountHierarchy} && exec ${crun}`
  const namespaces = ['unshare', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child']
  const wrapped = ['--pdeathsig', 'KILL', ...namespaces, 'sh', '-c', script]
  const { status, signal, error } = spawnSync('setpriv', wrapped, { stdio: 'inherit' })
  if (error) throw error
  return exitStatus(status, signal)
}

function must([file = '', ...args]: readonly string[]): void {
  const { status, error } = spawnSync(file, args, { stdio: 'inherit' })
  if (error) throw error
  if (status !== 0) throw new Error(`exit ${status} of: ${file} ${args.join(' ')}`)
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { check: { type: 'boolean', default: false }, share: { type: 'string' } },
})
const why = unavailable()
if (why !== undefined) {
  console.log(why)
  process.exitCode = 1
} else if (!values.check) process.exitCode = run(positionals, values.share)
