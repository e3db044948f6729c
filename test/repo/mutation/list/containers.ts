// Guards of members in containers: the right container, and no lost volume.
import type { Mutation } from '../mutation.ts'

const folder = 'src/cluster/ensemble/container'
const factsTest = 'test/unit/cluster/ensemble/containers.test.ts'
const portTest = 'test/unit/cluster/ensemble/container-port.test.ts'

const guard = (
  name: string,
  rule: string,
  file: string,
  find: string,
  replace: string,
  test = factsTest,
): Mutation => ({
  name: `containers/${name}`,
  rule,
  file,
  find,
  replace,
  tests: [test],
})

export const containerMutations: readonly Mutation[] = [
  guard(
    'stopped-address',
    'The address of a stopped container is not used.',
    `${folder}/own-address.ts`,
    '|| !container.isRunning',
    '',
    portTest,
  ),
  guard(
    'runtime-unknown',
    'A runtime that does not answer proves no server down.',
    `${folder}/own-address.ts`,
    '&& !container.isGone',
    '&& false',
    portTest,
  ),
  guard(
    'pinned',
    'A restore does not follow a container to other volumes.',
    'src/runs/plan-nodes.ts',
    'if (location) ctx',
    'if (false) ctx',
  ),
  guard(
    'unit-recreates',
    'A unit may recreate its container, unless the opposite is seen.',
    `${folder}/starting-unit.ts`,
    '!wasKept || ',
    '',
  ),
  guard(
    'anonymous',
    "The operator's command needs an acceptance for anonymous volumes.",
    `${folder}/refusals.ts`,
    "return find('anonymous')",
    'return undefined',
  ),
  guard(
    'other-project',
    'Servers of two Compose projects are not one ensemble.',
    'src/operations/init/client-ports.ts',
    'getProject(a) === getProject(b)',
    'true',
  ),
  guard(
    'empty-server',
    'A lone server that comes back empty is stopped.',
    'src/operations/members/steps.ts',
    "state.zxid >= BigInt(zxid)) return 'it",
    "true) return 'it",
    'test/unit/operations/members/plans.test.ts',
  ),
  guard(
    'backup-first',
    'A restart with a command takes a backup if it may lose a volume.',
    'src/operations/members/plan-restart.ts',
    'risks.length > 0 ? await',
    'false ? await',
    'test/unit/operations/members/plans.test.ts',
  ),
]
