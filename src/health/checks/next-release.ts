// The check that a reboot would start the release that a member runs.

import type { NodeCheckProblem } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { putReleaseBackAdvice, type ReleaseChange } from '../../operations/members/next-release/release-change.ts'
import { evaluateRespondingNodes } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'

function toProblem(change: ReleaseChange | undefined): NodeCheckProblem {
  if (!change) return undefined
  if (change.kind === 'patch') return { message: change.text, severity: 'note' }
  if (change.kind !== 'unknown') return { message: change.text, severity: 'warning' }
  // Other checks report a member that is down. Without its process, a start script tells little.
  return change.isDown ? undefined : { message: change.text, severity: 'warning', isUnknown: true }
}

export const nextReleaseHealthCheck: HealthCheck = {
  id: 'next-release',
  title: 'ZooKeeper: its next start has the same release',
  category: 'zookeeper',
  severity: 'warning',
  isBasic: true,
  source: 'https://zookeeper.apache.org/releases.html',
  why: 'Ansible and Puppet put a link or a unit back to the version that they know. Any restart or reboot then starts that release. A newer patch release is only a note.',
  async ask({ findReleaseChanges }) {
    const answers = await findReleaseChanges()
    const changes = answers.flatMap(answer => ('value' in answer && answer.value) || [])
    const suggestion = changes.every(({ kind }) => kind === 'patch')
      ? suggest`put it to use:  dcosctl node restart ${changes.map(({ node }) => node)} --reason '…'`
      : putReleaseBackAdvice
    const wording = { observed: 'on every member that runs', expected: 'the release that runs', suggestion }
    return evaluateRespondingNodes(answers, wording, suggest`see why:  dcosctl check`, toProblem)
  },
}
