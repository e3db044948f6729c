// Turns the output of the script in `node-facts-script.ts` into facts that can be stored and compared. Pure.
import { z } from 'zod'
import { redactSecrets } from '../../base/text/redact-secrets.ts'
import { dcosInstallDir } from '../dcos/install-script.ts'
import { type KeyValues, parseKeyValues } from '../dcos/key-values.ts'
import { dcosVersionFile } from '../dcos/master-files.ts'
import { parseDcosVersionFile } from '../dcos/node.ts'
import { dcosUnitPrefix } from '../dcos/units.ts'
import { harmlessUnitSettings, harmlessVariables, harmlessZookeeperSettings } from './harmless-keys.ts'
import { valueFiles } from './node-facts-script.ts'

/** The kinds of facts. A change of an earlier kind is more likely to be a cause. */
export const nodeFactKinds = [
  'firewall',
  'owner',
  'mount',
  'limit',
  'setting',
  'network',
  'system',
  'package',
  'listener',
  'service',
  'release',
] as const

export const nodeFactSchema = z.object({
  kind: z.enum(nodeFactKinds),
  name: z.string(),
  /** Empty for a fact that only exists or not, such as a firewall rule. */
  value: z.string(),
  /** Set if `value` is an HMAC. */
  isHidden: z.literal(true).exactOptional(),
  /** The file that sets the value. */
  file: z.string().exactOptional(),
  /** Set if the value comes from a package of DC/OS, and so changes with its release. */
  isOfRelease: z.literal(true).exactOptional(),
  /** Set if healthy nodes differ in it. */
  isPerNode: z.literal(true).exactOptional(),
})
export type NodeFact = z.infer<typeof nodeFactSchema>

export interface NodeFacts {
  readonly facts: readonly NodeFact[]
  /** True if all its services are active, listen on their ports, and have file descriptors left. */
  readonly isHealthy: boolean
  /** The services that the node should run. Only nodes with the same ones are peers. */
  readonly services: string
}

const maxTextLength = 300

/**
 * Returns undefined if the output was cut short.
 * @param address the node's own, which is replaced so that peers can be compared
 * @param hide returns the HMAC of a value
 */
export function parseNodeFacts(
  output: string,
  address: string,
  hide: (value: string) => string,
): NodeFacts | undefined {
  const addressPattern = new RegExp(`(?<![\\d.])${address.replaceAll('.', '\\.')}(?![\\d.])`, 'g')
  const lines = parseKeyValues(output)
  const { value } = lines
  if (value('complete') === undefined) return undefined
  const services = lines.values('service').map(text => text.split(' '))
  const limits = parseLimits(lines)
  const rawFacts = [
    ...parseFirewall(lines),
    ...parseFolders(lines),
    ...limits,
    ...parseUnitFiles(lines),
    ...parseZookeeperSettings(lines),
    ...parseSystem(lines),
    ...[...parseDetectedAddress(lines), ...parseListeners(lines, services)].map(fact => ({
      ...fact,
      value: fact.value.replace(addressPattern, 'its address'),
    })),
  ]
  const sanitize = (text: string) => redactSecrets(text.slice(0, 4 * maxTextLength), []).text.slice(0, maxTextLength)
  const facts = rawFacts.map(({ name, value, ...fact }): NodeFact => {
    const isPerNode = fact.isPerNode || (!name.startsWith('server.') && value.search(addressPattern) >= 0)
    return {
      ...fact,
      name: sanitize(name),
      value: fact.isHidden ? hide(value) : sanitize(value),
      ...(isPerNode && { isPerNode: true }),
    }
  })
  return {
    // The last value wins, as in systemd.
    facts: [...new Map(facts.map(fact => [fact.name, fact])).values()],
    isHealthy:
      services.length > 0 &&
      services.every(([, , openFiles]) => openFiles !== undefined) &&
      lines.values('unit').every(text => text.endsWith(' active')) &&
      !limits.some(limit => limit.value === usedUp),
    services: services.map(([service]) => service).join(' '),
  }
}

export const iptablesRulePrefix = 'iptables '

function parseFirewall(lines: KeyValues): readonly NodeFact[] {
  const iptablesRules = lines.values('iptables').map(text => {
    const rule = text.replace(/ :(\w+) (\w+) \[.*/, ' -P $1 $2')
    return `${iptablesRulePrefix}${`-t ${rule}`.replace(/^-t filter /, '')}`
  })
  return [...iptablesRules, ...lines.values('nft').map(rule => `nft ${rule}`)].map(name => ({
    kind: 'firewall',
    name,
    value: '',
  }))
}

function parseFolders(lines: KeyValues): readonly NodeFact[] {
  const splitValues = (key: string) => lines.values(key).map(text => text.split('/|'))
  const mounts = splitValues('mount').map(([folder, mount = '']): NodeFact => {
    const isReadOnly = lines.values('read-only').includes(`${folder}/`)
    return { kind: 'mount', name: `mount of ${folder}`, value: isReadOnly ? `${mount}, read-only` : mount }
  })
  const owners = [...Map.groupBy(splitValues('owner'), ([folder]) => folder)].flatMap(([folder, rows]): NodeFact[] => {
    const entries = rows.map(([, text = '']) => text.split(' '))
    const users = [...new Set(entries.map(([user]) => user))].toSorted().join(' and ')
    const [, mode = ''] = entries.find(([, , depth]) => depth === '0') ?? []
    const isLocked = entries.some(([, mode = '']) => (Number.parseInt(mode, 8) & 0o600) !== 0o600)
    return [
      { kind: 'owner', name: `owners in ${folder}`, value: users },
      {
        kind: 'owner',
        name: `mode of ${folder}`,
        value: isLocked ? `${mode}, with files that are not writable` : mode,
      },
    ]
  })
  return [...mounts, ...owners]
}

const usedUp = 'used up'

function parseLimits(lines: KeyValues): readonly NodeFact[] {
  let service = ''
  let openFiles = 0
  return lines.said.flatMap(([key, text]): NodeFact[] => {
    if (key === 'service') {
      const [name = '', , count] = text.split(' ')
      ;[service, openFiles] = [name, Number(count)]
    }
    const [, resource, softLimit] =
      (key === 'limit' && /^Max (open files|processes|file size|address space) +(\w+)/.exec(text)) || []
    if (softLimit === undefined) return []
    const limit: NodeFact = { kind: 'limit', name: `limit of ${resource} for ${service}`, value: softLimit }
    if (resource !== 'open files') return [limit]
    const value = openFiles >= 0.95 * Number(softLimit) ? usedUp : 'available'
    return [{ kind: 'limit', name: `file descriptors of ${service}`, value }, limit]
  })
}

/** Splits `NAME=VALUE`. A line of base64 that ends with its padding is no setting: its "name" may be part of a key. */
function parseAssignment(text: string): readonly (readonly [name: string, value: string])[] {
  const [, name, value] = /^([A-Za-z_][\w.-]{0,63}) *= *([^=].*)$/s.exec(text) ?? []
  return name && value ? [[name, value.replace(/^(["'])(.*)\1$/s, '$2')]] : []
}

const toSetting = (name: string, value: string, isHarmless: boolean): NodeFact => ({
  kind: 'setting',
  name,
  value,
  ...(!isHarmless && { isHidden: true }),
})

function parseUnitFiles(lines: KeyValues): readonly NodeFact[] {
  const facts: NodeFact[] = []
  const settings = new Map<string, string>()
  let unit = ''
  let file = ''
  for (const [key, text] of lines.said) {
    if (key === 'unit') unit = text.replace(/(\.service)? .*/s, '').slice(0, maxTextLength)
    if (key === 'file') file = text.slice(0, maxTextLength)
    const isOfRelease =
      file.startsWith(`${dcosInstallDir}/`) || (unit.startsWith(dcosUnitPrefix) && file.endsWith('.service'))
    const origin = { file, ...(isOfRelease && ({ isOfRelease } as const)) }
    const isInline = key === 'setting' && text.startsWith('Environment=')
    const words = isInline ? (text.slice('Environment='.length).match(/"[^"]*"|(?:[^\s"]|"[^"]*")+/g) ?? []) : [text]
    const assignments = words.flatMap(word => parseAssignment(word.replace(/^"(.*)"$/s, '$1')))
    for (const [name, value] of assignments) {
      const fullName = `${name} of ${unit}`
      if (isInline || key === 'variable') {
        const isPerNode = /RESOURCES|ATTRIBUTES|DOMAIN|HOSTNAME/.test(name)
        facts.push({
          ...toSetting(fullName, value, harmlessVariables.test(name)),
          ...origin,
          ...(isPerNode && { isPerNode }),
        })
      } else if (key === 'setting') {
        // Some settings add up, such as ExecStartPre.
        settings.set(fullName, [settings.get(fullName) ?? [], value].flat().join(', then '))
        facts.push({ ...toSetting(fullName, settings.get(fullName) ?? '', harmlessUnitSettings.test(name)), ...origin })
      }
    }
  }
  return facts
}

const parseZookeeperSettings = (lines: KeyValues): readonly NodeFact[] => [
  ...lines
    .values('myid')
    .map((value): NodeFact => ({ kind: 'setting', name: 'myid', value: value || 'missing', isPerNode: true })),
  ...lines
    .values('zoo')
    .flatMap(parseAssignment)
    // The name of the dynamic file has the number of the last change.
    .filter(([name]) => name !== 'dynamicConfigFile')
    .map(([name, value]) => toSetting(`${name} in zoo.cfg`, value, harmlessZookeeperSettings.test(name))),
]

/** Services that come and go on a healthy node. Those of DC/OS include timers' jobs. */
const passingServicePattern = /@|^(dcos|run-|systemd-|packagekit|polkit|fwupd|apt-|dnf-|man-db|logrotate)/

function parseSystem(lines: KeyValues): readonly NodeFact[] {
  const rows = lines.values('line').map(text => text.split(/:(.*)/s))
  const linesOf = (path: string) =>
    rows.flatMap(([name, text = '']) => (name === path ? [text.replaceAll(/\s+/g, ' ')] : []))
  const osName = linesOf('/etc/os-release')
    .flatMap(parseAssignment)
    .find(([name]) => name === 'PRETTY_NAME')?.[1]
  const servers = linesOf('/etc/resolv.conf').flatMap(line => /^nameserver (\S+)/.exec(line)?.[1] ?? [])
  const release = parseDcosVersionFile(linesOf(`/${dcosVersionFile}`).join(''))
  const watchedUnits = lines.values('unit').map(text => text.split(' ')[0])
  const factGroups: readonly (NodeFact | readonly NodeFact[])[] = [
    { kind: 'network', name: 'name servers', value: servers.toSorted().join(' ') || 'none' },
    { kind: 'network', name: '/etc/hosts', value: linesOf('/etc/hosts').join('\n'), isHidden: true, isPerNode: true },
    osName ? { kind: 'system', name: 'operating system', value: osName } : [],
    release ? { kind: 'release', name: 'DC/OS', value: release } : [],
    ...rows.map(([path = '', text = '']): readonly NodeFact[] => {
      const [, device] = /^\/sys\/class\/net\/(.*)\/mtu$/.exec(path) ?? []
      if (device) return [{ kind: 'network', name: `MTU of ${device}`, value: text }]
      const name = Object.hasOwn(valueFiles, path) ? valueFiles[path] : undefined
      const isPerNode = /hostname|file-max|conntrack/.test(path)
      return name
        ? [{ kind: 'system', name, value: text.replaceAll(/\s+/g, ' '), ...(isPerNode && { isPerNode }) }]
        : []
    }),
    ...lines.values('route').map((text): NodeFact => {
      const isPerNode = text.startsWith('default')
      return {
        kind: 'network',
        name: `route ${text.replace(/ (proto|src|metric) .*/, '')}`,
        value: '',
        ...(isPerNode && { isPerNode }),
      }
    }),
    ...lines.values('package').map((text): readonly NodeFact[] => {
      const [name, value] = text.split(' ')
      return value ? [{ kind: 'package', name: `package ${name}`, value }] : []
    }),
    ...lines.values('program').map((text): NodeFact => {
      const [name, value = 'missing'] = text.split(' ')
      return { kind: 'package', name: `program ${name}`, value }
    }),
    ...lines
      .values('failed')
      .filter(unit => !passingServicePattern.test(unit) && !watchedUnits.includes(unit))
      .map((unit): NodeFact => ({ kind: 'system', name: `${unit} has failed`, value: '' })),
    ...lines
      .values('running')
      .filter(unit => unit.endsWith('.service') && !passingServicePattern.test(unit) && !watchedUnits.includes(unit))
      .map((unit): NodeFact => ({ kind: 'service', name: `running ${unit}`, value: '' })),
  ]
  return factGroups.flat()
}

const parseDetectedAddress = (lines: KeyValues): readonly NodeFact[] =>
  lines.values('detect_ip').map(value => ({
    kind: 'network',
    name: 'output of detect_ip',
    value: value || 'nothing',
  }))

/** Leaves out ports that change on a healthy node: ephemeral ones, those of tasks, and the port of ZooKeeper's leader. */
function parseListeners(lines: KeyValues, services: readonly (readonly string[])[]): readonly NodeFact[] {
  const hasTasks = services.some(([service = '']) => /agent/i.test(service))
  const isStable = (port: string) =>
    services.some(([, servicePort]) => servicePort === port) ||
    (Number(port) < (hasTasks ? 1025 : 32768) && port !== '2888')
  const sockets = lines.values('listener').flatMap(text => {
    const [, address, port] = /^(.*):(\d{1,5})$/.exec(text.split(/ +/)[3] ?? '') ?? []
    const program = /\(\("([^"]{1,20})"/.exec(text)?.[1] ?? 'the kernel'
    return port && isStable(port) ? [{ port, text: `${program} at ${address}` }] : []
  })
  return [...Map.groupBy(sockets, ({ port }) => port)].map(([port, group]) => ({
    kind: 'listener',
    name: `port ${port}`,
    value: [...new Set(group.map(({ text }) => text))].toSorted().join(', '),
  }))
}
