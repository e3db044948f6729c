// Reads the members of CockroachDB. A master that lost its disk joins with a new id, and the old one stays listed.

import { z } from 'zod'
import { readScript } from '../../base/shell/script.ts'
import { type ShellCommand, shell } from '../../base/text/suggestion.ts'

export const iamMembersScript = readScript(import.meta, 'scripts/iam-members.sh')

export interface IamMember {
  readonly id: number
  readonly address: string
  /** A silent member is `unclear` for five minutes, and then `dead`. A `retired` one is dead and decommissioned. */
  readonly state: 'alive' | 'unclear' | 'dead' | 'retired'
  /** The copies that it held, and the ranges that lacked one, at its last report. That of a dead member never changes. */
  readonly copies: number
  readonly lacking: number
  readonly isInsecure: boolean
}

const stateByCode: Readonly<Record<number, IamMember['state']>> = { 1: 'dead', 3: 'alive', 5: 'retired' }

const metrics = z.object({
  replicas: z.number(),
  'ranges.unavailable': z.number(),
  'ranges.underreplicated': z.number(),
})
const report = z.object({
  desc: z.object({ nodeId: z.int().positive(), address: z.object({ addressField: z.string().max(300) }) }),
  storeStatuses: z.array(z.object({ metrics })),
  args: z.array(z.string()),
})
const answers = z.tuple([z.object({ nodes: z.array(report) }), z.object({ statuses: z.record(z.string(), z.int()) })])

/** @throws if the output is not that of a CockroachDB which answers */
export function parseIamMembers(scriptOutput: string): readonly IamMember[] {
  const [{ nodes }, { statuses }] = answers.parse(JSON.parse(scriptOutput))
  return nodes.map(({ desc, storeStatuses, args }) => {
    const sum = (name: keyof z.infer<typeof metrics>) => storeStatuses.reduce((n, store) => n + store.metrics[name], 0)
    return {
      id: desc.nodeId,
      address: desc.address.addressField.replace(/:\d+$/, ''),
      state: stateByCode[statuses[desc.nodeId] ?? 0] ?? 'unclear',
      copies: sum('replicas'),
      lacking: sum('ranges.unavailable') + sum('ranges.underreplicated'),
      isInsecure: args.includes('--insecure'),
    }
  })
}

/** Builds the command for root on the master of the living member `via`. Only DC/OS Enterprise has certificates. */
export function buildRetireCommand(ids: readonly number[], via: IamMember): ShellCommand {
  const login = via.isInsecure ? '--insecure' : '--certs-dir=/run/dcos/pki/cockroach'
  return shell`/opt/mesosphere/bin/cockroach node decommission ${ids} --wait=none ${login} --host=${via.address}`
}
