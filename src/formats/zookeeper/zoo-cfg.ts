// Reads zoo.cfg and its dynamic file as the server does (apache/zookeeper QuorumPeerConfig, QuorumPeer.QuorumServer).

export type ZooSettings = ReadonlyMap<string, string>

/**
 * Parses the java.util.Properties format. Servers that rewrite their own file escape `:` and `=`. If a key is repeated,
 * the last value wins.
 */
export function parseProperties(text: string): ZooSettings {
  const settings = new Map<string, string>()
  let line = ''
  for (const part of [...text.split(/\r\n|\r|\n/), ''].map(each => each.replace(/^[ \t\f]+/, ''))) {
    if (line === '' && /^([#!]|$)/.test(part)) continue
    const goesOn = part.replaceAll('\\\\', ' ').endsWith('\\')
    line += goesOn ? part.slice(0, -1) : part
    if (goesOn) continue
    const [, key = '', value = ''] = /^((?:\\.|[^\\ \t\f=:])*)[ \t\f]*[=:]?(.*)$/s.exec(line) ?? []
    settings.set(unescaped(key), unescaped(value).trim())
    line = ''
  }
  return settings
}

const escapes: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' }

const unescaped = (text: string): string =>
  text.replaceAll(/\\(u[0-9a-fA-F]{4}|.)/gs, (_, code: string) =>
    code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (escapes[code] ?? code),
  )

export interface ZooCfgServer {
  readonly id: number
  /** The server's host, or the first one if it has several. */
  readonly host: string
  /** The quorum port, which distinguishes ensembles on the same hosts. */
  readonly quorumPort: number
  readonly isObserver: boolean
  readonly clientHost: string | undefined
  readonly clientPort: number | undefined
  /** The whole line, as a server writes it. */
  readonly written: string
}

/** Parses the lines `server.N=HOST:2888:3888[|…][:observer][;[HOST:]2181]`, and sorts them by id. */
export function parseZooCfgServers(settings: ZooSettings): readonly ZooCfgServer[] {
  return [...settings]
    .filter(([key]) => /^server\.\d{1,15}$/.test(key))
    .map(([key, value]): ZooCfgServer => {
      const [peer = '', client = ''] = value.split(';')
      const [, clientHost, clientPort] = /^(?:(.+):)?(\d+)$/.exec(client.trim()) ?? []
      const role = /:(observer|participant)\b/i.test(peer) ? '' : ':participant'
      return {
        written: `${key}=${peer.trim()}${role}${clientPort ? `;${clientHost ?? '0.0.0.0'}:${clientPort}` : ''}`,
        id: Number(key.slice('server.'.length)),
        host: /^(\[[^\]]*\]|[^:]*)/.exec(peer)?.[0].trim().toLowerCase() ?? '',
        quorumPort: Number(/^(?:\[[^\]]*\]|[^:]*):(\d+)/.exec(peer)?.[1] ?? 0),
        isObserver: /:observer\b/i.test(peer),
        clientHost,
        clientPort: clientPort === undefined ? undefined : Number(clientPort),
      }
    })
    .toSorted((a, b) => a.id - b.id)
}

export const isWildcardAddress = (host: string): boolean => /^(0\.0\.0\.0|\[?[0:]+\]?)$/.test(host)

export const isLoopbackHost = (host: string): boolean => host === 'localhost' || host === '127.0.0.1'
