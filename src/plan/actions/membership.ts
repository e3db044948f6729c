// Schemas of the actions and checks that add servers to an ensemble, and remove them.
import { z } from 'zod'
import type { Immutable } from '../types.ts'
import { hostNameSchema, installCommandSchema, nodeNameSchema, nodePathSchema } from '../values.ts'

const node = nodeNameSchema
const nodes = z.array(node)
const id = z.int().min(0)
const port = z.int().min(1).max(65535)

/** A `server.N` line, with its group and weight. Without `group.N` lines, the group is 0. */
const listedServerSchema = z.strictObject({
  name: node,
  id,
  host: hostNameSchema,
  quorumPort: port,
  electionPort: port,
  clientHost: hostNameSchema.exactOptional(),
  clientPort: port.exactOptional(),
  isObserver: z.boolean(),
  group: z.int().min(0),
  weight: z.int().min(0),
})
export type ListedServer = Immutable<z.infer<typeof listedServerSchema>>
export type ServerList = readonly ListedServer[]
const list = z.array(listedServerSchema)

/** The keys that a member gets in the cluster file. A new machine has all others in common with its `donor`. */
const memberEditSchema = z.strictObject({
  donor: node.exactOptional(),
  address: z.ipv4().exactOptional(),
  host: hostNameSchema.exactOptional(),
  id: id.exactOptional(),
  knownAs: z.array(hostNameSchema).exactOptional(),
  observer: z.boolean().exactOptional(),
  dataDir: nodePathSchema.exactOptional(),
  dataLogDir: nodePathSchema.exactOptional(),
})
export type MemberEdit = Immutable<z.infer<typeof memberEditSchema>>

/** What a new machine gets from a member. Each path is the same on both. */
const installationCopySchema = z.strictObject({
  folders: z.array(
    z.strictObject({ path: nodePathSchema, owner: z.enum(['root', 'user']), mode: z.string().regex(/^[0-7]{3}$/) }),
  ),
  link: z.strictObject({ path: nodePathSchema, target: nodePathSchema }).exactOptional(),
  /** Programs and settings, which the server's user reads. */
  files: z.array(nodePathSchema),
  /** What systemd reads. */
  unitFiles: z.array(nodePathSchema),
  /** Key stores and the like, which are never copied. */
  requiredFiles: z.array(nodePathSchema),
})
export type InstallationCopy = Immutable<z.infer<typeof installationCopySchema>>

export const membershipActionSchemas = [
  /** Runs the operator's command on a machine without data, and stops the server that a package starts. */
  z.strictObject({
    do: z.literal('install-zookeeper'),
    node,
    command: installCommandSchema,
    timeLimit: z.int().min(1),
  }),
  z.strictObject({ do: z.literal('copy-installation'), node, donor: node, copy: installationCopySchema }),
  /** Writes the server's list and its myid, and restarts it. With `donor`, this is its first start. */
  z.strictObject({
    do: z.literal('set-server-list'),
    node,
    list,
    donor: node.exactOptional(),
    onlyIfLeading: z.boolean().exactOptional(),
  }),
  /** ZooKeeper's own request, sent to one of `nodes`. */
  z.strictObject({ do: z.literal('reconfig'), nodes, from: list, to: list }),
  /** Stops and disables the server, and renames its myid. */
  z.strictObject({ do: z.literal('retire-server'), node }),
  /** `null` removes the member. Later plans give its `freedId` to no other. */
  z.strictObject({
    do: z.literal('edit-cluster-file'),
    node,
    edit: memberEditSchema.nullable(),
    freedId: id.exactOptional(),
  }),
] as const

/** Nothing answers the member `from` on the election port of a server that was dead when the plan was made. */
const isDeadCheckSchema = z.strictObject({
  ask: z.literal('server-is-dead'),
  node,
  from: node,
  hosts: z.array(hostNameSchema),
  port,
})
export type IsDeadCheck = Immutable<z.infer<typeof isDeadCheckSchema>>

export const membershipCheckSchemas = [
  isDeadCheckSchema,
  /** It has no ZooKeeper data, and runs no server. */
  z.strictObject({ ask: z.literal('machine-is-empty'), node }),
  z.strictObject({ ask: z.literal('machine-has-files'), node, paths: z.array(nodePathSchema) }),
  /** It runs with the JVM options of `model`. Once it `serves`, ports and logins are compared too. */
  z.strictObject({ ask: z.literal('same-as-model'), node, model: node, serves: z.boolean() }),
  /** They reach each other at the addresses and ports of the list. */
  z.strictObject({ ask: z.literal('servers-can-elect'), nodes, list }),
  /** On its disk, each has one of these lists. */
  z.strictObject({ ask: z.literal('servers-have-lists'), nodes, lists: z.array(list) }),
  /** Without it, the others of `nodes` are a quorum of each list, unless the outage was accepted. */
  z.strictObject({
    ask: z.literal('server-can-stop'),
    node,
    nodes,
    lists: z.array(list),
    isOutageAccepted: z.boolean(),
  }),
  /** It is in sync, or can't join before more of `nodes` have its list. */
  z.strictObject({ ask: z.literal('server-has-joined'), node, nodes, list }),
  /** They serve in the roles that the list gives them, and have the same data. */
  z.strictObject({ ask: z.literal('servers-in-sync'), nodes, list }),
] as const
