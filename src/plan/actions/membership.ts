// Schemas of the actions that add servers to an ensemble, and remove them.
import { z } from 'zod'
import { formatServerList, serverListSchema } from '../server-lines.ts'
import type { Immutable } from '../types.ts'
import { hostNameSchema, installCommandSchema, nodeNameSchema, nodePathSchema } from '../values.ts'
import { declareAction, describeCommand, detail } from './declare.ts'

const node = nodeNameSchema
const nodes = z.array(node)
const id = z.int().min(0)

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
  declareAction('install-zookeeper', {
    node,
    command: installCommandSchema,
    timeLimit: z.int().min(1),
  }).withTraits({ describe: describeCommand }),
  declareAction('copy-installation', { node, donor: node, copy: installationCopySchema }).withTraits({
    describe: action =>
      [
        ...Map.groupBy([...action.copy.files, ...action.copy.unitFiles], filePath => filePath.replace(/\/[^/]*$/, '')),
      ].map(([folder, filePaths]) => `${folder}: ${filePaths.map(path => path.slice(folder.length + 1)).join(', ')}`),
  }),
  /** Writes the server's list and its myid, and restarts it. With `donor`, this is its first start. */
  declareAction('set-server-list', {
    node,
    list: serverListSchema,
    donor: node.exactOptional(),
    onlyIfLeading: z.boolean().exactOptional(),
  }).withTraits({ describe: action => formatServerList(action.list).map(detail) }),
  /** ZooKeeper's own request, sent to one of `nodes`. */
  declareAction('reconfig', { nodes, from: serverListSchema, to: serverListSchema }).withTraits({
    describe: action => formatServerList(action.to).map(detail),
  }),
  /** Stops and disables the server, and renames its myid. */
  declareAction('retire-server', { node }),
  /** `null` removes the member. Later plans give its `freedId` to no other. */
  declareAction('edit-cluster-file', {
    node,
    edit: memberEditSchema.nullable(),
    freedId: id.exactOptional(),
  }),
] as const
