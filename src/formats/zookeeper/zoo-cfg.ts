// Reads zoo.cfg and its dynamic file as the server does (apache/zookeeper QuorumPeerConfig, QuorumPeer.QuorumServer).
import { isIPv6 } from 'node:net'
import { parseProperties } from '../java/properties.ts'

export type ZooSettings = ReadonlyMap<string, string>

/** ZooKeeper trims keys and values as Java's String.trim does. */
export const parseZooCfg = (text: string): ZooSettings =>
  new Map([...parseProperties(text)].map(([key, value]) => [trimLikeJava(key), trimLikeJava(value)]))

const trimLikeJava = (text: string): string => {
  const isNonBlank = (character: string) => character > ' '
  const characters = [...text]
  return characters.slice(characters.findIndex(isNonBlank), characters.findLastIndex(isNonBlank) + 1).join('')
}

/** As Java's Boolean.parseBoolean, which ignores case. */
export const isZooFlagOn = (value: string | null | undefined): boolean => value?.toLowerCase() === 'true'

export interface ZooCfgServer {
  readonly id: number
  /** The server's host, or the first one if it has several. An IPv6 address is in its shortest form, without brackets. */
  readonly host: string
  /** The quorum port, which distinguishes ensembles on the same hosts. */
  readonly quorumPort: number
  readonly electionPort: number
  readonly isObserver: boolean
  /** Without `group.N` lines, all servers are in one group. */
  readonly group: number
  readonly weight: number
  readonly clientHost: string | undefined
  readonly clientPort: number | undefined
  /** The same two for TLS, which a line may have from 3.10 on. */
  readonly secureClientHost: string | undefined
  readonly secureClientPort: number | undefined
  /** The line from its first `;` on, as it stands in the file. */
  readonly clientPart: string
  /** False if the line says more than the fields here, such as a second address, or what a later release has added. */
  readonly isUnderstood: boolean
  /** The whole line, as a server writes it. */
  readonly line: string
}

/** ZooKeeper reads `server.01` as `server.1`, and so the keys of groups and weights. */
export const normalizeListKey = (key: string): string => key.replace(/^(server|group|weight)\.0+(?=\d)/, '$1.')

interface ClientAddress {
  readonly host: string | undefined
  readonly port: number
}

/** Parses `[HOST:]PORT`. */
function parseClientAddress(text: string): ClientAddress | undefined {
  const [, host, port] = /^(?:(\[[^\]]*\]|[^[\]|;]+):)?(\d+)$/.exec(text.trim()) ?? []
  return port === undefined ? undefined : { host, port: Number(port) }
}

/** A server writes the host of each client address, and leaves out an empty end. */
const formatClientAddresses = (addresses: readonly (ClientAddress | undefined)[]): string =>
  addresses
    .map(address => (address ? `;${address.host ?? '0.0.0.0'}:${address.port}` : ';'))
    .join('')
    .replace(/;+$/, '')

const singlePeerAddressPattern = /^(\[[^\]]*\]|[^:|]*):\d+:\d+(:\s*(observer|participant))?$/i

/** Parses the value of a line `server.N=HOST:2888:3888[|…][:observer][;[[HOST:]2181][;[HOST:]2281]]`. */
function parseServerLine(key: string, value: string): Omit<ZooCfgServer, 'group' | 'weight'> {
  const [peerPart = '', ...clientTexts] = value.split(';')
  const [, host = '', quorumPort = 0, electionPort = 0] =
    /^(\[[^\]]*\]|[^:]*)(?::(\d+)(?::(\d+))?)?/.exec(peerPart) ?? []
  const defaultRole = /:\s*(observer|participant)\b/i.test(peerPart) ? '' : ':participant'

  const clientPart = value.slice(peerPart.length)
  const clientAddresses = clientTexts.slice(0, 2).map(parseClientAddress)
  const [client, secureClient] = clientAddresses
  const areClientsUnderstood = clientTexts.every((text, index) => text.trim() === '' || clientAddresses[index])
  const writtenClientPart = areClientsUnderstood ? formatClientAddresses(clientAddresses) : clientPart

  return {
    id: Number(key.slice('server.'.length)),
    host: normalizeHost(host),
    quorumPort: Number(quorumPort),
    electionPort: Number(electionPort),
    isObserver: /:\s*observer\b/i.test(peerPart),
    clientHost: client?.host && normalizeHost(client.host),
    clientPort: client?.port,
    secureClientHost: secureClient?.host && normalizeHost(secureClient.host),
    secureClientPort: secureClient?.port,
    clientPart,
    isUnderstood: areClientsUnderstood && singlePeerAddressPattern.test(peerPart.trim()),
    line: `${key}=${peerPart.trim()}${defaultRole}${writtenClientPart}`,
  }
}

/** Parses the lines `server.N`, with their groups and weights, and sorts them by id. */
export function parseZooCfgServers(settings: ZooSettings): readonly ZooCfgServer[] {
  const groupByServerId = new Map(
    [...settings].flatMap(([key, ids]) =>
      /^group\.\d{1,15}$/.test(key) ? ids.split(':').map(id => [Number(id), Number(key.slice('group.'.length))]) : [],
    ),
  )
  // Without groups, 3.4 ignores weights, and later versions don't start.
  const settingByNormalKey = new Map(
    groupByServerId.size > 0 ? [...settings].map(([key, settingText]) => [normalizeListKey(key), settingText]) : [],
  )
  return [...settings]
    .filter(([settingKey]) => /^server\.\d{1,15}$/.test(settingKey))
    .map(([key, serverSpec]): ZooCfgServer => {
      const server = parseServerLine(key, serverSpec)
      const weight = Number(settingByNormalKey.get(`weight.${server.id}`) ?? 1)
      return {
        ...server,
        group: groupByServerId.get(server.id) ?? 0,
        weight: Number.isSafeInteger(weight) ? weight : 1,
      }
    })
    .toSorted((a, b) => a.id - b.id)
}

/** A server that rewrites its file spells IPv6 addresses out. */
export function normalizeHost(rawHost: string): string {
  const bareHost = rawHost
    .trim()
    .toLowerCase()
    .replace(/^\[(.*)\]$/s, '$1')
  return isIPv6(bareHost) && !bareHost.includes('%') ? new URL(`http://[${bareHost}]`).hostname.slice(1, -1) : bareHost
}

export const isWildcardAddress = (host: string): boolean => /^(0\.0\.0\.0|\[?[0:]+\]?)$/.test(host)

export const isLoopbackHost = (host: string): boolean => host === 'localhost' || host === '127.0.0.1'

export const getTickMs = (settings: ZooSettings): number => Number(settings.get('tickTime') ?? 3000)

const hourMs = 60 * 60 * 1000
const msByUnit: ReadonlyMap<string, number> = new Map([
  ['ms', 1],
  ['s', 1000],
  ['m', 60 * 1000],
  ['h', hourMs],
  ['d', 24 * hourMs],
])

/** Parses `autopurge.purgeInterval`: hours, or from 3.10 on a number with a unit. Returns undefined if it is neither. */
export function parsePurgeInterval(text: string): { readonly ms: number; readonly hasUnit: boolean } | undefined {
  const [, count, unit] = /^([+-]?\d+)(ms|MS|[smhdSMHD])?$/.exec(text) ?? []
  if (count === undefined) return undefined
  return { ms: Number(count) * (msByUnit.get(unit?.toLowerCase() ?? 'h') ?? 0), hasUnit: unit !== undefined }
}

/** 3.10 keeps the interval's milliseconds in 32 bits, which is less than 25 days. */
export const maxPurgeIntervalMs = 2 ** 31 - 1
