// A list of servers: its shape, its lines in zoo.cfg, and how two of them differ.
import { z } from 'zod'
import type { Immutable } from './types.ts'
import { hostNameSchema, nodeNameSchema } from './values.ts'

const portSchema = z.int().min(1).max(65535)

/** A `server.N` line, with its group and weight. Without `group.N` lines, the group is 0. */
const listedServerSchema = z.strictObject({
  name: nodeNameSchema,
  id: z.int().min(0),
  host: hostNameSchema,
  quorumPort: portSchema,
  electionPort: portSchema,
  clientHost: hostNameSchema.exactOptional(),
  clientPort: portSchema.exactOptional(),
  secureClientHost: hostNameSchema.exactOptional(),
  secureClientPort: portSchema.exactOptional(),
  isObserver: z.boolean(),
  group: z.int().min(0),
  weight: z.int().min(0),
})
export type ListedServer = Immutable<z.infer<typeof listedServerSchema>>
export type ServerList = readonly ListedServer[]
export const serverListSchema = z.array(listedServerSchema)

/** The part of a list that decides the quorums. */
export type ServerRoles = readonly Pick<ListedServer, 'id' | 'isObserver' | 'group' | 'weight'>[]

export const listVoters = <S extends ServerRoles[number]>(servers: readonly S[]): readonly S[] =>
  servers.filter(({ isObserver }) => !isObserver)

export const hasGroups = (servers: ServerRoles): boolean =>
  listVoters(servers).some(({ group, weight }) => group !== 0 || weight !== 1)

/** Leaves out the hosts, since a server may name itself 0.0.0.0. A server that is alone needs no line. */
export function describeServerRoles(servers: ServerRoles): string {
  if (servers.length <= 1) return 'no other server'
  const labels = servers.map(({ id, isObserver }) => (isObserver ? `${id} (observer)` : id))
  return [`servers ${labels.join(', ')}`, ...[...formatGroupKeys(servers)].map(pair => pair.join('='))].join(', ')
}

export const haveSameRoles = (a: ServerRoles, b: ServerRoles): boolean =>
  describeServerRoles(a) === describeServerRoles(b)

export function formatGroupKeys(serverRoles: ServerRoles): ReadonlyMap<string, string> {
  const voters = hasGroups(serverRoles) ? listVoters(serverRoles) : []
  const groupEntries = [...Map.groupBy(voters, ({ group }) => group)]
  return new Map([
    ...groupEntries.map(([groupId, members]) => [`group.${groupId}`, members.map(({ id }) => id).join(':')] as const),
    ...voters.filter(({ weight }) => weight !== 1).map(({ id, weight }) => [`weight.${id}`, `${weight}`] as const),
  ])
}

export const formatHost = (host: string): string => (host.includes(':') ? `[${host}]` : host)

function formatClientAddress(host: string | undefined, port: number | undefined): string {
  if (port === undefined) return ''
  return host === undefined ? `${port}` : `${formatHost(host)}:${port}`
}

function formatClientPart({ clientHost, clientPort, secureClientHost, secureClientPort }: ListedServer): string {
  const plain = formatClientAddress(clientHost, clientPort)
  const secure = formatClientAddress(secureClientHost, secureClientPort)
  return `;${plain};${secure}`.replace(/;+$/, '')
}

/** The lines that a file or a running server has now, each with its text from the first `;` on. */
type PresentLines = readonly { readonly id: number; readonly clientPart: string }[]

/** A server that has a line in `presentLines` keeps its client addresses: ZooKeeper closes a port that a new line omits. */
export function formatServerLine(server: ListedServer, presentLines: PresentLines = []): string {
  const { id, host, quorumPort, electionPort, isObserver } = server
  const clientPart = presentLines.find(line => line.id === id)?.clientPart ?? formatClientPart(server)
  return `server.${id}=${formatHost(host)}:${quorumPort}:${electionPort}${isObserver ? ':observer' : ''}${clientPart}`
}

export const formatServerList = (serverList: ServerList, presentLines: PresentLines = []): readonly string[] => [
  ...serverList.map(server => formatServerLine(server, presentLines)),
  ...[...formatGroupKeys(serverList)].map(groupKeyAndValue => groupKeyAndValue.join('=')),
]

export function describeListEdits(oldList: ServerList, newList: ServerList): readonly string[] {
  const oldLines = oldList.length > 1 ? formatServerList(oldList) : []
  const newLines = formatServerList(newList)
  return [
    ...oldLines.flatMap(line => (newLines.includes(line) ? [] : `- ${line}`)),
    ...newLines.flatMap(line => (oldLines.includes(line) ? [] : `+ ${line}`)),
  ]
}
