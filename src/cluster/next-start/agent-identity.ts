// Works out the identity that an agent's next start will present, and compares it with the checkpointed one.
import { z } from 'zod'
import { type AgentIdentity, defaultAgentPort, findRefusedIdentityChanges } from '../../formats/mesos/agent-identity.ts'
import type { AgentCheckpoints } from '../../formats/mesos/checkpoints.ts'
import { parseJsonObject } from '../../formats/mesos/flags.ts'
import {
  type AgentResource,
  parseAttributesFlag,
  parseResourcesFlag,
  sumResources,
} from '../../formats/mesos/resources.ts'
import {
  containsMesosValue,
  formatMesosValue,
  InvalidMesosValueError,
  toRanges,
  toScalar,
} from '../../formats/mesos/values.ts'
import { agentSettingsFiles } from '../dcos/agent-settings.ts'
import { dcosInstallDir } from '../dcos/install-script.ts'
import { isFlagOn, type MesosStart, predictAddress } from './mesos-start.ts'
import { collectProblems, type StartProblem } from './problem.ts'

export interface AgentStart extends MesosStart {
  /** The checkpoints in the work directory of the next start. */
  readCheckpoints(): Promise<AgentCheckpoints>
  /** True if DC/OS will measure the disks before that start, because it has no file of resources. */
  readonly measuresDisks: boolean
}

/** A flag that Mesos can't parse. */
class FlagError extends Error {
  readonly problem: StartProblem

  constructor(problem: StartProblem) {
    super(problem.message)
    this.problem = problem
  }
}

function parseFlag<T>({ flags, blame }: MesosStart, flag: string, parse: (text: string) => T): T {
  try {
    return parse(flags.get(flag) ?? '')
  } catch (error) {
    throw error instanceof InvalidMesosValueError ? new FlagError(blame(flag, `is invalid: ${error.message}`)) : error
  }
}

/** @param defaultPolicy the reconfiguration policy that DC/OS will set, if an installation replaces today's */
export async function findAgentIdentityProblems(
  start: AgentStart,
  defaultPolicy: 'equal' | 'additive' | undefined,
): Promise<readonly StartProblem[]> {
  try {
    const [{ info, reserved }, resources, hostname] = await Promise.all([
      start.readCheckpoints(),
      predictResources(start),
      predictHostname(start),
    ])
    const nextIdentity = predictIdentity(start, resources, hostname, info)
    const written = start.flags.get('reconfiguration_policy') === 'additive' ? 'additive' : 'equal'
    const isReplaced =
      start.getFile('reconfiguration_policy')?.startsWith(`${dcosInstallDir}/`) ??
      !start.flags.has('reconfiguration_policy')
    const changes = info ? findRefusedIdentityChanges(info, nextIdentity, (isReplaced && defaultPolicy) || written) : []
    const lostReservations = [...reserved].flatMap(([name, value]) => {
      const total = nextIdentity.resources.get(name)
      // Resource providers add disks of their own.
      if (total === undefined || containsMesosValue(total, value)) return []
      return { flag: 'resources', message: `frameworks have reserved ${formatMesosValue(value)} of ${name}` }
    })
    return await collectProblems([
      (changes.length > 0 ? changes : lostReservations).map(({ flag, message }) => ({
        message,
        fix: { edit: findFileToEdit(start, flag) },
      })),
      ...resources.map(
        async ({ disk }) =>
          disk?.isMount === true &&
          (await start.probes.ask('isMounted', disk.root)) === undefined && {
            message: `its disk ${disk.root} is not mounted`,
          },
      ),
    ])
  } catch (error) {
    if (error instanceof FlagError) return [error.problem]
    throw error
  }
}

/** The flags besides its own that decide a part of the identity. */
const relatedFlags: Readonly<Record<string, readonly string[]>> = {
  hostname: ['hostname_lookup'],
  port: ['advertise_port'],
  resources: ['default_role'],
}

function findFileToEdit({ getFile, isChanged }: MesosStart, flag: string): string {
  const changedFlag = [flag, ...(relatedFlags[flag] ?? [])].find(isChanged)
  return getFile(changedFlag ?? flag) ?? agentSettingsFiles.attributes
}

const nameSchema = z.object({ name: z.string() })
const domainSchema = z.object({ fault_domain: z.object({ region: nameSchema, zone: nameSchema }) })

function parseDomain(text: string): string {
  const domain = domainSchema.safeParse(parseJsonObject(text)).data?.fault_domain
  if (!domain) throw new InvalidMesosValueError('it needs a fault_domain with a region and a zone')
  return `${domain.region.name}/${domain.zone.name}`
}

/** Follows Slave::initialize in apache/mesos src/slave/slave.cpp. What can't be worked out is taken to stay as it is. */
function predictIdentity(
  start: MesosStart,
  resources: readonly AgentResource[],
  hostname: string | undefined,
  oldIdentity: AgentIdentity | undefined,
): AgentIdentity {
  const { flags, unit } = start
  const advertisedPort = flags.get('advertise_port') ?? unit.variables.get('LIBPROCESS_ADVERTISE_PORT')?.value
  const sums = new Map(parseFlag(start, 'resources', () => sumResources(resources)))
  const isGpus = ([name]: readonly [string, unknown]): boolean => /^gpus( |$)/.test(name)
  const hasGpuIsolator = flags.get('isolation')?.includes('gpu/nvidia') === true
  const namesGpus = resources.some(({ name }) => name === 'gpus')
  if (!hasGpuIsolator && [...sums].some(isGpus))
    throw new FlagError(start.blame('resources', 'has gpus, which need the isolator gpu/nvidia'))
  if (hasGpuIsolator && !namesGpus)
    for (const [name, gpus] of [...(oldIdentity?.resources ?? [])].filter(isGpus)) sums.set(name, gpus)
  // A hook may add attributes.
  const keepsAttributes = oldIdentity && flags.has('hooks') && !start.isChanged('attributes')
  return {
    hostname: hostname ?? oldIdentity?.hostname ?? '',
    port: Number(advertisedPort ?? flags.get('port') ?? defaultAgentPort),
    domain: flags.has('domain') ? parseFlag(start, 'domain', parseDomain) : undefined,
    resources: sums,
    attributes: keepsAttributes ? oldIdentity.attributes : parseFlag(start, 'attributes', parseAttributesFlag),
  }
}

async function predictHostname(start: MesosStart): Promise<string | undefined> {
  const { address } = await predictAddress(start)
  const hostnameFlag = start.flags.get('hostname')
  if (hostnameFlag !== undefined || !address || !isFlagOn(start, 'hostname_lookup', true))
    return hostnameFlag ?? (address || undefined)
  return (await start.probes.ask('lookUp', 'hosts', address))?.trim().split(/\s+/)[1] ?? address
}

/** Returns the resources of the flag, and those that Mesos detects in place of missing ones (Containerizer::resources). */
async function predictResources(start: AgentStart): Promise<readonly AgentResource[]> {
  const { flags, probes } = start
  const role = flags.get('default_role') ?? '*'
  const workDir = flags.get('work_dir') ?? '/'
  const givenResources = [
    ...parseFlag(start, 'resources', text => parseResourcesFlag(text, role)),
    ...(start.measuresDisks ? await predictMeasuredDisks(start, workDir, role) : []),
  ]
  const measureHost = async (): Promise<readonly number[]> =>
    ((await probes.ask('measureHost')) ?? '').split(' ').map(Number)
  const leaveFree = (kib: number, thresholdMib: number, freeMib: number): number =>
    Math.floor(kib >= thresholdMib * 1024 ? kib / 1024 - freeMib : kib / 2048)
  const detectors = {
    cpus: async () => toScalar((await measureHost())[0] ?? 0),
    mem: async () => toScalar(leaveFree((await measureHost())[1] ?? 0, 2048, 1024)),
    disk: async () => toScalar(leaveFree((await measureDisk(start, workDir)).sizeKib, 10_240, 5120)),
    ports: async () => toRanges([[31_000, 32_000]]),
  }
  const missing = Object.entries(detectors).filter(([name]) => !givenResources.some(resource => resource.name === name))
  return [
    ...givenResources,
    ...(await Promise.all(missing.map(async ([name, detect]) => ({ name, role, value: await detect() })))),
  ]
}

async function measureDisk({ probes }: MesosStart, path: string): Promise<{ sizeKib: number; freeKib: number }> {
  const [, size, freeKib] = /\n.* (\d+) +\d+ +(\d+) +\d+% /.exec((await probes.ask('measureDisks', path)) ?? '') ?? []
  return { sizeKib: Number(size ?? 0), freeKib: Number(freeKib ?? 0) }
}

/** Follows dcos/dcos packages/mesos/extra/make_disk_resources.py: each disk is its free space less 100 MB, unless cached. */
async function predictMeasuredDisks(
  start: MesosStart,
  workDir: string,
  role: string,
): Promise<readonly AgentResource[]> {
  const [mounts, cache] = await Promise.all([
    start.probes.ask('readFile', '/proc/mounts'),
    start.probes.ask('readFile', `${agentSettingsFiles.resources}.cache`),
  ])
  const cachedResources = parseFlag(start, 'resources', () =>
    parseResourcesFlag(/^MESOS_RESOURCES='(.*)'$/m.exec(cache ?? '')?.[1] ?? '', role),
  )
  const roots = [...(mounts ?? '').matchAll(/^\S+ (\/dcos\/volume\d+) /gm)].map(([, root = '']) => root)
  const measure = async (path: string) => toScalar(Math.floor((await measureDisk(start, path)).freeKib / 1024) - 100)
  return Promise.all([
    measure(workDir).then(value => ({ name: 'disk', role, value })),
    ...roots.map(async root => {
      const value = cachedResources.find(({ disk }) => disk?.root === root)?.value ?? (await measure(root))
      return { name: 'disk', role, disk: { root, isMount: true }, value }
    }),
  ])
}
