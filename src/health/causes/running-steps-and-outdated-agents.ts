// Diagnosis rules for what runs left behind: steps that still run, and outdated agents.

import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { suggestForRunningStep } from '../../cluster/context/step-advice.ts'
import { formatRunningStep, reportStepSilenceAfterSeconds } from '../../cluster/discovery/nodes/running-steps.ts'
import type { ClusterEvidence, DiagnosisRule } from './cause.ts'

export const stepStillRunningRule: DiagnosisRule<Pick<ClusterEvidence, 'steps' | 'activeRunName'>> = {
  id: 'step-running',
  find: ({ steps = [], activeRunName }) =>
    steps
      // Skip steps that their run is still monitoring, unless they have stopped producing output.
      .filter(({ run, silentSeconds = 0 }) => run !== activeRunName || silentSeconds >= reportStepSilenceAfterSeconds)
      .map(step => ({
        nodes: [step.node],
        message: `The step ${formatRunningStep(step)}`,
        next: suggestForRunningStep(step),
        // The step may have stopped these services, and nobody should start them while it runs.
        explains: (['zookeeper', 'mesos', 'marathon', 'agent'] as const).map(kind => `${kind}:${step.node}` as const),
      })),
}

export const outdatedAgentsRule: DiagnosisRule = {
  id: 'agents-behind',
  find: ({ behind = [] }) =>
    [...Map.groupBy(behind, ({ version }) => version)].map(([agentDcosVersion, outdatedAgents]) => {
      const agentNames = outdatedAgents.map(({ node }) => node)
      const masterDcosVersion = outdatedAgents[0]?.ofMasters
      const hasOrHave = agentNames.length === 1 ? 'has' : 'have'
      const runsOrRun = agentNames.length === 1 ? 'runs' : 'run'
      const mismatchDescription =
        agentDcosVersion === masterDcosVersion
          ? `${hasOrHave} another configuration than the masters`
          : `${runsOrRun} DC/OS ${agentDcosVersion}, and the masters ${masterDcosVersion}`
      return {
        nodes: agentNames,
        message: `${formatShortList(agentNames)} ${mismatchDescription}`,
        next: [suggest`upgrade the nodes that are behind; all others are skipped:  dcosctl upgrade`],
      }
    }),
}
