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
  /** The whole line, as a server writes it. */
  readonly line: string
}

/** ZooKeeper reads `server.01` as `server.1`, and so the keys of groups and weights. */
export const normalizeListKey = (key: string): string => key.replace(/^(server|group|weight)\.0+(?=\d)/, '$1.')

/** Parses the lines `server.N=HOST:2888:3888[|…][:observer][;[HOST:]2181]`, and sorts them by id. */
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
      const [peerSpec = '', clientAddress = ''] = serverSpec.split(';')
      const [, clientHost, clientPort] = /^(?:(.+):)?(\d+)$/.exec(clientAddress.trim()) ?? []
      const defaultRole = /:(observer|participant)\b/i.test(peerSpec) ? '' : ':participant'
      const [, quorumPort = 0, electionPort = 0] = /^(?:\[[^\]]*\]|[^:]*):(\d+)(?::(\d+))?/.exec(peerSpec) ?? []
      const serverId = Number(key.slice('server.'.length))
      const serverWeight = Number(settingByNormalKey.get(`weight.${serverId}`) ?? 1)
      return {
        line: `${key}=${peerSpec.trim()}${defaultRole}${clientPort ? `;${clientHost ?? '0.0.0.0'}:${clientPort}` : ''}`,
        id: serverId,
        host: normalizeHost(/^(\[[^\]]*\]|[^:]*)/.exec(peerSpec)?.[0] ?? ''),
        quorumPort: Number(quorumPort),
        electionPort: Number(electionPort),
        isObserver: /:observer\b/i.test(peerSpec),
        group: groupByServerId.get(serverId) ?? 0,
        weight: Number.isSafeInteger(serverWeight) ? serverWeight : 1,
        clientHost: clientHost && normalizeHost(clientHost),
        clientPort: clientPort === undefined ? undefined : Number(clientPort),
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
