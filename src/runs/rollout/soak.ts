// Says which services a soak has tested. A drained canary is often empty, since Marathon moves nothing back.

import { formatShortList } from '../../base/text/format.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { maxSharedAgeMs } from '../../cluster/discovery/request-cache.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { getServiceName } from '../../plan/facts/may-go-down.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { RunMemory } from '../../plan/memory.ts'
import type { NodeName } from '../../plan/types.ts'
import { readLedger } from './ledger.ts'

/** Journals what serves on the canaries, and returns a text about that. */
export async function recordSoak(
  ctx: ClusterContext,
  run: GateRunInfo,
  canaries: readonly NodeName[],
): Promise<string> {
  const { snapshot } = await readLedger(ctx, run, {
    concerns: () => false,
    maxAgeMs: maxSharedAgeMs,
    waitsFor: () => true,
  })
  const soaked = canaries.map((canary): [NodeName, string[]] => {
    const serving = [...snapshot.services.values()].filter(({ instances }) =>
      instances.some(({ node, mayServe }) => node === canary && mayServe),
    )
    const names = new Set([...(run.memory?.soaked.get(canary) ?? []), ...serving.map(getServiceName)])
    return [canary, [...names].sort(compareNamesNaturally)]
  })
  const changes = soaked.filter(([canary, names]) => run.memory?.soaked.get(canary)?.length !== names.length)
  if (changes.length > 0) await run.remember?.({ soaked: changes })
  return soaked.map(([canary, names]) => `${canary} runs ${formatShortList(names) || 'no service'}`).join('; ')
}

export const describeSoak = ({ soaked }: RunMemory): readonly string[] =>
  [...soaked].map(([canary, names]) =>
    names.length > 0
      ? `The soak has tested ${formatShortList(names)} on ${canary}.`
      : `No service ran on ${canary} during the soak.`,
  )
