// Fake hosts of an ensemble: files, one process and the answer to `srvr`. The lab has the real ones.

import { Duplex } from 'node:stream'
import { PortClosedError } from '../../../../src/clients/ssh/errors.ts'
import type { Host, RunScriptOptions, ScriptResult } from '../../../../src/clients/ssh/host.ts'
import { FrameSplitter } from '../../../../src/clients/zookeeper/session/frames.ts'
import { ensembleFileSchema } from '../../../../src/cluster/config/schema.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { memberElectionScript } from '../../../../src/cluster/discovery/nodes/election-survey.ts'
import type { ZookeeperSetup } from '../../../../src/cluster/ensemble/installation.ts'
import { zookeeperProcessesScript } from '../../../../src/cluster/ensemble/processes.ts'
import { inspectMember } from '../../../../src/cluster/ensemble/server.ts'
import { inspectBootScript } from '../../../../src/cluster/host/boot-facts.ts'
import { machineScript } from '../../../../src/cluster/host/machine-state.ts'
import { nextBootScript } from '../../../../src/cluster/host/next-boot.ts'
import { findServerJarScript, showStartingUnitScript } from '../../../../src/operations/members/next-release/on-host.ts'
import { printBootFacts } from '../../../utils/fake-node.ts'
import { FakeSteps } from '../../../utils/fake-steps.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

export const usualProcess = {
  parent: '1',
  user: 'zookeeper',
  words: ['java', 'org.apache.zookeeper.server.quorum.QuorumPeerMain', '/etc/zoo.cfg'],
  cwd: '/',
  starter: 'systemd',
  unit: 'zookeeper.service',
  shown: 'MainPID=70\nTransient=no',
  variables: '',
  traits: '',
}

/** As `zookeeperProcessesScript` prints process 70. */
export function processLine({
  parent,
  user,
  words,
  cwd,
  starter,
  unit,
  shown,
  variables,
  traits,
}: typeof usualProcess): string {
  const fields = [
    `${user}\n`,
    `${words.join('\0')}\0`,
    ...[cwd, starter, unit, shown, variables, traits].map(text => `${text}\n`),
  ]
  return ['70', parent, ...fields.map(field => btoa(field))].join(' ')
}

export interface FakeMember {
  address: string
  process: typeof usualProcess | undefined
  files: Record<string, string>
  /** `hidden` leads with leaderServes=no, and `looking` has no quorum. */
  mode: string
  /** What systemd shows of its unit. */
  unitProperties?: string
  version: string
  /** What follows the version in `srvr`. */
  build?: string
  /** The release of the jar that its next start finds, if that is not `version`. */
  nextVersion?: string
  zxid?: string
  /** Answers a script in place of the usual answers. */
  answer?(script: string, options: RunScriptOptions): ScriptResult | undefined
  znodes: number
  freeKib: number
  clockAhead: number
}

export interface FakeEnsemble {
  readonly ctx: ClusterContext
  member(id: number): FakeMember
  /** The steps of all members. */
  readonly steps: FakeSteps
  /** Reads the settings of all members, as real logins do. */
  logIn(): Promise<void>
}

/** zk1 leads; those after `voters` observe. */
export function fakeEnsemble(size = 3, voters = size): FakeEnsemble {
  const ids = Array.from({ length: size }, (_, at) => at + 1)
  const config = [
    'dataDir=/data',
    'clientPort=2181',
    'autopurge.purgeInterval=1',
    ...ids.map(id => `server.${id}=zk${id}:2888:3888${id > voters ? ':observer' : ''}`),
  ]
  const members = ids.map(
    (id): FakeMember => ({
      address: `192.0.2.${id}`,
      process: usualProcess,
      files: { '/etc/zoo.cfg': config.join('\n'), '/data/myid': `${id}\n` },
      mode: id === 1 ? 'leader' : id > voters ? 'observer' : 'follower',
      version: '3.9.5',
      znodes: 12,
      freeKib: 9_000_000,
      clockAhead: 0,
    }),
  )
  const member = (id: number): FakeMember => {
    const found = members[id - 1]
    if (!found) throw new Error(`there is no member ${id}`)
    return found
  }
  const { ctx, node } = fakeContext()
  const alike = { unit: 'zookeeper.service', runAs: 'zookeeper', config: '/etc/zoo.cfg', dataDir: '/data' }
  const file = ensembleFileSchema.parse({
    kind: 'zookeeper',
    cluster: { ...ctx.file.cluster, name: 'solr' },
    members: ids.map(id => ({
      ...alike,
      id,
      name: `zk${id}`,
      knownAs: [`zk${id}`],
      address: member(id).address,
      observer: id > voters,
    })),
    ssh: {},
  })
  const setupAtLogin = new Map<string, ZookeeperSetup>()
  const steps = new FakeSteps()
  const host = async (name: string): Promise<Host> => ({
    ...node('m1').host,
    name,
    async run(script, options) {
      const asked = member(Number(name.slice(2)))
      const ofSteps = steps.answer(node('m1'), script, options)
      if (ofSteps !== undefined) return { exit: 0, stdout: ofSteps, stderr: '' }
      return asked.answer?.(script, options) ?? answer(asked, script, options)
    },
    connect: async () => srvr(name, member(Number(name.slice(2)))),
  })
  async function logIn(): Promise<void> {
    for (const each of file.members) setupAtLogin.set(each.name, await inspectMember(await host(each.name), each))
  }
  return { member, steps, logIn, ctx: { ...ctx, file, setupAtLogin, hosts: { ...ctx.hosts, host } } }
}

const shownUnit = `Id=zookeeper.service
ExecStart={ path=/opt/zk/bin/zkServer.sh ; argv[]=/opt/zk/bin/zkServer.sh start-foreground ; ignore_errors=no }`

function answer(
  {
    address,
    process,
    files,
    freeKib,
    clockAhead,
    mode,
    unitProperties = '',
    version,
    nextVersion = version,
  }: FakeMember,
  script: string,
  { args = [], variables = {} }: RunScriptOptions,
): ScriptResult {
  const [path = ''] = args
  const prints = (stdout: string) => ({ exit: 0, stdout, stderr: '' })
  if (script === zookeeperProcessesScript) return prints(`${address}\n${process ? processLine(process) : ''}\n`)
  if ([inspectBootScript, nextBootScript, machineScript].includes(script))
    return prints(printBootFacts(`boot-of-${address}`))
  if (script === showStartingUnitScript) return prints(`shown=${btoa(shownUnit)}\n`)
  if (script === findServerJarScript) {
    const jar = `/opt/zk/lib/zookeeper-${nextVersion}.jar`
    return prints(`jar=${jar}\nname=${jar}\n`)
  }
  if (script === memberElectionScript) {
    const { clientPort, dataDir, dataLogDir } = variables
    const lines = [
      ...(process ? [clientPort, 3888] : []).map(port => `listening=${Number(port).toString(16)}:999`),
      ...args.map(target => `/dev/tcp/${target}: open`),
      ...Object.entries({ snapshots: dataDir, transactions: dataLogDir }).flatMap(([key, folder]) => [
        `${key} user=zookeeper`,
        `${key} path=${folder}/version-2`,
        `${key} free=1000000 4096 500000 1000000`,
      ]),
    ]
    return prints(lines.join('\n'))
  }
  if (script.includes('df -Pk'))
    return prints(`time ${Date.now() + clockAhead}\n${`disk 10000000 ${freeKib} /data\n`.repeat(2)}snapshots 3 4096\n`)
  if (script.trimEnd().endsWith('isListening "$port"'))
    return { ...prints(''), exit: ['leader', 'hidden'].includes(mode) ? 0 : 1 }
  if (script.includes('PrivateTmp')) return prints(`${unitProperties}\npath=/data\n`)
  if (script.includes('readlink -m')) return prints('0\n')
  if (!script.includes('head -c') || args.length === 0) return prints('')
  return files[path] === undefined
    ? { exit: 2, stdout: '', stderr: `sh: 1: cannot open ${path}: No such file\n` }
    : prints(files[path])
}

const apacheBuild = '4c25d480e66aadd371de8bd2fd8da255ac140bcf, built on 03/06/2019 16:18 GMT'

function srvr(
  name: string,
  { process, version, build = apacheBuild, mode, znodes, zxid = '0x100000005' }: FakeMember,
): Duplex {
  if (!process) throw new PortClosedError(name, { what: 'nothing listens' })
  return Duplex.from(async function* (asked: AsyncIterable<Buffer>) {
    for await (const word of asked) {
      if (word.length > 4 && !['hidden', 'looking'].includes(mode)) {
        yield* new FrameSplitter().push(word).map(answerInSession)
        continue
      }
      return yield Buffer.from(
        ['hidden', 'looking'].includes(mode)
          ? 'This ZooKeeper instance is not currently serving requests\n'
          : String(word) === 'srvr'
            ? `Zookeeper version: ${version}-${build}\nZxid: ${zxid}\nMode: ${mode}\nNode count: ${znodes}\n`
            : `${word} is not executed because it is not in the whitelist.\n`,
      )
    }
  })
}

/** Grants a session in an empty tree: reads find nothing, and a multi fails on a version. */
function answerInSession(request: Buffer): Buffer {
  const xid = request.readInt32BE(4)
  const isHandshake = xid === 0 && request.readInt32BE(8) === 0
  const reply = Buffer.alloc(isHandshake ? 41 : 20)
  reply.writeInt32BE(reply.length - 4, 0)
  if (isHandshake) {
    reply.writeInt32BE(30_000, 8)
    reply.writeInt32BE(16, 20)
  } else {
    reply.writeInt32BE(xid, 4)
    reply.writeInt32BE(request.readInt32BE(8) === 14 ? -103 : -101, 16)
  }
  return reply
}
