// How a fake node's Mesos is started: its unit, its files, and the answers to the probes of src/cluster/next-start.
import { posix } from 'node:path'
import { gzipSync } from 'node:zlib'
import { encodeAgentInfo, taskCheckpoints } from '../lab/services/agent-checkpoints.ts'
import type { JsonObject } from '../lab/services/json.ts'
import type { FakeNode } from './fake-node.ts'
import type { FakeCluster, FakeTask } from './fake-world.ts'

export const settingsFile = '/var/lib/dcos/mesos-slave-common'
export const executorPid = 4242

type Entry = string | Buffer | { readonly link: string }

export interface FakeStart {
  /** As `systemctl show` prints them, over the usual ones. */
  readonly properties: Record<string, string | readonly string[]>
  /** The variables of the running process, which are also those of the unit. */
  readonly environment: Record<string, string>
  /** Files and folders that exist, beside the usual ones; undefined removes one. */
  readonly files: Record<string, Entry | undefined>
  /** Fields of the checkpointed `SlaveInfo`, over the usual ones. */
  info: JsonObject
  /** What a probe answers whose call contains the key. */
  readonly answers: Record<string, { readonly exit?: number; readonly output?: string }>
  /** Lines that the script of the units prints in addition, before they are encoded. */
  readonly sections: [kind: string, text: string, key?: string][]
}

const scalar = (name: string, value: number): JsonObject => ({ name, type: 'SCALAR', scalar: { value } })

export function fakeStart({ role, address }: Pick<FakeNode, 'role' | 'address'>): FakeStart {
  const zookeeper = 'zk://127.0.0.11:2181/mesos'
  const own =
    role === 'master'
      ? { MESOS_WORK_DIR: '/var/lib/dcos/mesos/master', MESOS_ZK: zookeeper, MESOS_QUORUM: '2' }
      : {
          MESOS_WORK_DIR: '/var/lib/mesos/slave',
          MESOS_MASTER: zookeeper,
          MESOS_RESOURCES: 'cpus:4;mem:2048;disk:4096;ports:[31000-31999]',
          MESOS_RECONFIGURATION_POLICY: 'additive',
        }
  return {
    properties: {},
    environment: { MESOS_IP: address, MESOS_HOSTNAME_LOOKUP: 'false', ...own },
    files: role === 'agent' ? { [settingsFile]: 'MESOS_ATTRIBUTES=rack:r1\n' } : {},
    info: {
      hostname: address,
      port: 5051,
      resources: [
        ...[scalar('cpus', 4), scalar('mem', 2048), scalar('disk', 4096)],
        { name: 'ports', type: 'RANGES', ranges: { range: [{ begin: 31000, end: 31999 }] } },
      ],
      attributes: [{ name: 'rack', type: 'TEXT', text: { value: 'r1' } }],
    },
    answers: {},
    sections: [],
  }
}

export const showCommand = (line: string): string =>
  `{ path=${line.split(' ')[0]} ; argv[]=${line} ; ignore_errors=no ; start_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }`

/** As `unitStartsScript` prints it. */
export function printUnits({ role, units, flags, start }: FakeNode): string {
  const name = role === 'master' ? 'dcos-mesos-master' : 'dcos-mesos-slave'
  const program = `/opt/mesosphere/bin/mesos-${role}`
  const variables = Object.entries(start.environment).map(pair => pair.join('='))
  const properties = {
    Id: `${name}.service`,
    LoadState: 'loaded',
    Restart: 'always',
    MainPID: units.includes(name) && (role === 'master' || flags) ? '100' : '0',
    KillMode: 'control-group',
    FragmentPath: `/etc/systemd/system/${name}.service`,
    Environment: variables.map(variable => JSON.stringify(variable)).join(' '),
    EnvironmentFiles: `${settingsFile} (ignore_errors=yes)`,
    ExecStart: showCommand(program),
    ...start.properties,
  }
  const shown = Object.entries(properties).flatMap(([key, values]) => [values].flat().map(value => `${key}=${value}`))
  const files = [properties.EnvironmentFiles].flat().map(line => line.replace(/ \(ignore.*/, ''))
  const sections: FakeStart['sections'] = [
    ...start.sections,
    ['units', `${shown.join('\n')}\n`],
    ['systemd', 'Version=219\n'],
    ['boot', 'this-boot\n'],
    ['members', `/proc/100/cgroup:1:name=systemd:/system.slice/${name}.service\n`],
    ['process', ['20', `mesos-${role}`, program, ''].join('\0'), '100'],
    ['environment', [...variables, ''].join('\0'), '100'],
    ...files.flatMap((file): FakeStart['sections'] =>
      start.files[file] ? [['file', String(start.files[file]), file]] : [],
    ),
  ]
  return sections.map(([kind, text, key = '']) => `${kind} ${Buffer.from(text).toString('base64')} ${key}\n`).join('')
}

export const listTasks = ({ frameworks }: FakeCluster, agentId: string | undefined) =>
  frameworks.flatMap(framework =>
    (Array.isArray(framework.tasks) ? framework.tasks : [])
      .filter(({ slave_id: agent }) => agent === agentId)
      .map((task: FakeTask) => ({ task, framework })),
  )

function listFiles(cluster: FakeCluster, { role, address, start, idOnDisk }: FakeNode): [string, Entry][] {
  const id = idOnDisk ?? cluster.agents.find(agent => agent.address === address)?.id ?? 'none'
  const meta = '/var/lib/mesos/slave/meta'
  const ofTasks = listTasks(cluster, id)
    .filter(({ framework }) => framework.checkpoint !== false)
    .flatMap(({ task, framework }) =>
      Object.entries(taskCheckpoints(id, { ...task, frameworkId: framework.id, containerId: 'c1', executorPid })),
    )
  const usual: Record<string, Entry> =
    role === 'master'
      ? {}
      : {
          [`${meta}/boot_id`]: 'this-boot',
          [`${meta}/slaves/${id}/slave.info`]: encodeAgentInfo({ id: { value: id }, ...start.info }),
          ...Object.fromEntries(ofTasks.map(([path, entry]) => [`${meta}/slaves/${id}/${path}`, entry])),
        }
  return Object.entries({ ...usual, ...start.files }).flatMap(([path, entry]) =>
    entry === undefined ? [] : [[path, entry]],
  )
}

/** As `hostProbesScript` prints them. Unless a test says otherwise, programs work and ports are open. */
export function answerProbes(cluster: FakeCluster, node: FakeNode, calls: readonly string[]): string {
  const files = listFiles(cluster, node)
  const answer = (call: string): { readonly exit?: number; readonly output?: string | Buffer } => {
    const given = Object.entries(node.start.answers).find(([key]) => call.includes(key))
    if (given) return given[1]
    const [name] = call.split(' ')
    const args = [...call.matchAll(/'([^']*)'/g)].map(([, arg = '']) => arg)
    const [path = ''] = args
    const below = files
      .filter(([file]) => file.startsWith(`${path}/`))
      .map(([file, entry]): [string, Entry] => [file.slice(path.length + 1), entry])
    const file = files.find(([other]) => other === path)?.[1]
    switch (name) {
      case 'readFile':
        return file === undefined ? { exit: 1 } : { output: String(file) }
      case 'fileMatches':
        return { exit: new RegExp(args[1] ?? '').test(String(file ?? '')) ? 0 : 1 }
      case 'exists':
      case 'isMounted':
        return { exit: file !== undefined || below.length > 0 ? 0 : 1 }
      case 'listFolder':
        return below.length === 0 ? { exit: 1 } : { output: below.map(([each]) => `${each}\n`).join('') }
      case 'inspectFolder':
        return { output: `folder user=${path}\nfolder path=${args[1]}\nfolder free=1000000 4096 1000 2000\n` }
      case 'probePorts':
        return { output: args.map(target => `/dev/tcp/${target.split('/', 2).join('/')}: open\n`).join('') }
      case 'packFolder':
      case 'packContainers':
      case 'packCheckpoints':
        return { output: below.length === 0 ? '' : pack(below) }
      case 'findProgramFault':
      case 'runAs':
        return {}
      default:
        throw new Error(`the fake ${node.name} has no answer to ${call}`)
    }
  }
  return calls
    .map(answer)
    .map(({ exit = 0, output = '' }) => Buffer.concat([Buffer.from(output), Buffer.from(String(exit).padStart(4))]))
    .map(bytes => `${bytes.toString('base64')}\n`)
    .join('')
}

/** A tar in the format of POSIX, with the folders that hold the entries. */
function pack(entries: readonly (readonly [string, Entry])[]): Buffer {
  const folders = new Set(entries.flatMap(([path]) => [posix.dirname(path), posix.dirname(posix.dirname(path))]))
  const blocks = [
    ...[...folders].map(folder => tarEntry(`${folder}/`, '5')),
    ...entries.map(([path, entry]) =>
      typeof entry === 'object' && 'link' in entry
        ? tarEntry(path, '2', undefined, entry.link)
        : tarEntry(path, '0', Buffer.from(entry)),
    ),
  ]
  return gzipSync(Buffer.concat([...blocks, Buffer.alloc(1024)]), { level: 1 })
}

function tarEntry(path: string, type: string, content = Buffer.alloc(0), link = ''): Buffer {
  const header = Buffer.alloc(512)
  const cut = path.length <= 100 ? -1 : path.indexOf('/', path.length - 100)
  header.write(path.slice(cut + 1), 0)
  header.write(content.length.toString(8).padStart(11, '0'), 124)
  header.write(`        ${type}${link}`, 148)
  header.write('ustar\u000000', 257)
  header.write(path.slice(0, Math.max(cut, 0)), 345)
  header.write(
    `${header
      .reduce((sum, byte) => sum + byte)
      .toString(8)
      .padStart(6, '0')}\0`,
    148,
  )
  return Buffer.concat([header, content, Buffer.alloc(-content.length & 511)])
}
