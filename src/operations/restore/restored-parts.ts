// Says which of the parts that backups count a restore puts back.
import { isAtOrBelow } from '../../formats/zookeeper/znode-path.ts'
import { type CountedPart, countedParts } from '../../store/loss.ts'
import type { RestoreScope } from './options.ts'

export function listRestoredParts(scope: RestoreScope): readonly CountedPart[] {
  if (scope.kind === 'zookeeper') return countedParts
  if (scope.kind === 'marathon') return ['apps']
  if (scope.kind === 'metronome') return ['jobs']
  if (scope.kind !== 'path') return []
  const overlaps = (root: string) => isAtOrBelow(root, scope.path) || isAtOrBelow(scope.path, root)
  return [
    'znodes',
    ...(overlaps('/marathon') ? (['apps'] as const) : []),
    ...(overlaps('/metronome') ? (['jobs'] as const) : []),
  ]
}

/** True if the restore leaves some of the part as it is, and so says nothing about a loss there. */
export function leavesSomeOf(part: CountedPart, scope: RestoreScope): boolean {
  if (scope.kind === 'marathon') return scope.group !== '/'
  const root = { znodes: '/', apps: '/marathon', jobs: '/metronome' }[part]
  return scope.kind === 'path' && scope.path !== '/' && !isAtOrBelow(root, scope.path)
}
