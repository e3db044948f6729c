// Guards that name the volumes of deleted apps and forgotten agents.
import type { Mutation } from '../mutation.ts'

const apps = 'src/operations/apps'
const naming = `${apps}/lost-volumes.ts`
const ownTest = 'test/unit/operations/apps/lost-volumes.test.ts'

const lost = (name: string, rule: string, file: string, find: string, replace: string, test = ownTest): Mutation => ({
  name: `lost-volumes/${name}`,
  rule,
  file,
  find,
  replace,
  tests: [test],
})
const named = (name: string, command: string, file: string, find: string, test = ownTest): Mutation =>
  lost(name, `${command} names the volumes that go.`, file, find, `true ? plan : ${find}`, test)

export const lostVolumeMutations: readonly Mutation[] = [
  named('prune', '`apps apply --prune`', `${apps}/apply.ts`, 'withVolumesOfDeletedApps(ctx'),
  named('rollback', '`apps rollback`', `${apps}/rollback.ts`, 'withVolumesOfDeletedApps(ctx'),
  named('cancel', '`apps cancel`', `${apps}/cancel-deployment.ts`, 'withVolumesOfDeletedApps(ctx'),
  named('mirror', 'A mirror of apps', 'src/operations/restore/plan-marathon.ts', 'withVolumesOfDeletedApps(ctx'),
  named('forget', '`agent forget`', 'src/operations/nodes/plan-forget.ts', 'withVolumesOfAgent(ctx'),
  named(
    'reinstall',
    '`node reinstall`',
    'src/operations/nodes/reinstall/plan.ts',
    'withVolumesOfAgent(ctx',
    'test/unit/operations/nodes/reinstall.test.ts',
  ),
  lost(
    'unlisted',
    'Volumes that could not be listed are still a loss.',
    naming,
    'if (gap !== undefined)',
    'if (false)',
  ),
  lost('silent', 'An unreachable agent may have more volumes.', naming, 'gap: silentNodes ?', 'gap: false ?'),
  lost('remembered', "An unreachable agent's volumes are named.", naming, 'unlisted.length === 0 ?', 'true ?'),
  lost('compared', 'An approved plan covers only its own volumes.', naming, 'items, extent }', 'items, extent: 0 }'),
  lost(
    'blue-green',
    'No blue-green deployment of an app that has a volume now.',
    `${apps}/deploy/side-by-side.ts`,
    ' || isObject(liveSpec.residency)',
    '',
  ),
]
