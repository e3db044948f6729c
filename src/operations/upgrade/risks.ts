// Risks of an upgrade that the operator has to accept by name, with `--accept`.

import { refusedError } from '../../base/errors.ts'
import { classifyUpgradePath, findIntermediateReleases } from '../../cluster/dcos/upgrade-paths.ts'
import type { Risk } from '../../plan/risks.ts'

/**
 * Returns the risk of an upgrade path that is not documented.
 * @throws DcosctlError REFUSED
 */
export function checkUpgradePath(from: string, to: string): readonly Risk[] {
  const path = classifyUpgradePath(from, to)
  if (path.path === 'documented') return []
  if (path.path === 'refused') throw refusedError(`${from} to ${to}: ${path.reason}.`)
  const versionsInBetween = findIntermediateReleases(from, to)
  const detourHints = versionsInBetween.length > 0 ? [`upgrade to ${versionsInBetween.join(', then to ')} first`] : []
  return [
    {
      name: 'undocumented-path',
      extent: [`${from} to ${to}`],
      description: `${from} to ${to} is not a documented upgrade: ${path.reason}.`,
      ways: detourHints,
    },
  ]
}
