// Schemas of the actions that restart, install, drain and clean up nodes of DC/OS.

import { z } from 'zod'
import type { Immutable } from '../types.ts'
import {
  diskPathOrDockerIdSchema,
  mesosIdSchema,
  nodeNameSchema,
  sha256Schema,
  singleLineSchema,
  versionSchema,
  webUrlSchema,
} from '../values.ts'

const count = z.int().min(0)

export const nodeRoleSchema = z.enum(['master', 'agent'])
export const nodeServiceSchema = z.enum(['zookeeper', 'mesos', 'marathon', 'agent'])
export type NodeService = z.output<typeof nodeServiceSchema>
export type NodeRole = z.infer<typeof nodeRoleSchema>

/**
 * The kinds of disk items that can be deleted, in the order of deletion: a Docker image can be deleted only after its
 * containers.
 */
export const deletableDiskItemKinds = ['containers', 'images', 'sandboxes', 'packages', 'journal', 'zookeeper'] as const
export type DeletableDiskItemKind = (typeof deletableDiskItemKinds)[number]

/** An item on a node's disk that can be deleted. */
export const deletableDiskItemSchema = z.strictObject({
  name: diskPathOrDockerIdSchema,
  /** A fingerprint of the item. If it has changed since planning, the item is not deleted. */
  identity: diskPathOrDockerIdSchema,
  bytes: count,
  /** A display name, if it differs from `name`. */
  says: singleLineSchema.exactOptional(),
})
export type DeletableDiskItem = Immutable<z.infer<typeof deletableDiskItemSchema>>

/** The minimum ages for deletion in seconds, and the number of ZooKeeper snapshots to keep. */
const diskLimits = z.strictObject({ packages: count, containers: count, journal: count, snapshots: count })
export type DiskPruneLimits = Immutable<z.infer<typeof diskLimits>>

const agent = { node: nodeNameSchema, id: mesosIdSchema }

export const nodeActionSchemas = [
  /** Restarts the node's DC/OS services, or one of them. Does not reboot the machine. */
  z.strictObject({
    do: z.literal('restart-node'),
    node: nodeNameSchema,
    role: nodeRoleSchema,
    service: nodeServiceSchema.exactOptional(),
  }),
  /** Moves the old DC/OS aside, and runs this dcos_install.sh. */
  z.strictObject({
    do: z.literal('install-node'),
    node: nodeNameSchema,
    address: z.ipv4(),
    role: z.enum(['master', 'slave', 'slave_public']),
    version: versionSchema,
    url: webUrlSchema,
    sha256: sha256Schema,
    /** Name servers to use while DC/OS' own DNS is down. */
    resolvers: z.array(z.ipv4()),
    /** Set if the script was compared with a backup, because there are no masters to compare it with. */
    inRecovery: z.literal(true).exactOptional(),
  }),
  /** Decommissions the dead members of CockroachDB at this master's address, if a new one has replaced them. */
  z.strictObject({ do: z.literal('retire-iam-member'), node: nodeNameSchema, address: z.ipv4() }),
  /** Ends the agent's tasks, giving each at most `grace` seconds. Null means no limit. */
  z.strictObject({ do: z.literal('drain-agent'), ...agent, grace: z.number().nullable() }),
  /** Deactivates an agent: its tasks keep running, but no new ones start. */
  z.strictObject({
    do: z.literal('deactivate-agent'),
    ...agent,
    /** Set in a restore or a recovery, which also deactivates an agent that is unreachable. */
    keepsVolumes: z.literal(true).exactOptional(),
  }),
  z.strictObject({ do: z.literal('activate-agent'), ...agent }),
  z.strictObject({
    do: z.literal('mark-agent-gone'),
    id: mesosIdSchema,
    /** The agent's host, which must have a different agent id by now. Null if the host is unknown. */
    host: z.strictObject({ node: nodeNameSchema, address: z.ipv4() }).nullable(),
    /** The operator accepted that the agent may come back. */
    mayReturn: z.boolean(),
  }),
  /** Frees disk space by deleting the listed items, but only those that are still unused. */
  z.strictObject({
    do: z.literal('free-disk'),
    kind: z.enum(deletableDiskItemKinds),
    limits: diskLimits,
    nodes: z
      .array(
        z.strictObject({ node: nodeNameSchema, address: z.ipv4(), items: z.array(deletableDiskItemSchema).min(1) }),
      )
      .min(1),
  }),
] as const
