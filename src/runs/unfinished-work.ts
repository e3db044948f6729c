// Says what an unfinished reinstallation or upgrade leaves behind, and how to go on without its run.
import { emptyMachine } from '../../runbooks/reinstall.ts'
import { keptIn } from '../cluster/dcos/install-script.ts'
import type { RunState } from '../engine/state.ts'
import { type Action, action } from '../plan/actions.ts'
import { notes } from '../plan/words.ts'

export interface Unfinished {
  readonly state: string
  /** A command that finishes the work without resuming the run. */
  readonly next: string
}

export const unfinishedWork = (state: RunState): readonly Unfinished[] => [...ofReinstall(state), ...ofBundle(state)]

function stepDoing({ plan, steps }: RunState, what: Action['do']) {
  const all = plan.stages.flatMap(({ parts }) => parts).filter(part => part.kind === 'step')
  const step = all.find(each => each.action.do === what)
  const is = step && steps.get(step.id)?.is
  return {
    action: action.safeParse(step?.action).data,
    hasBegun: is !== undefined && is !== 'not-started',
    isOpen: is !== undefined && is !== 'finished',
  }
}

/** The old installation is never put back, since it is the reason for the reinstall. */
function ofReinstall(state: RunState): readonly Unfinished[] {
  const install = stepDoing(state, 'install-node')
  if (install.action?.do !== 'install-node') return []
  const { node, role } = install.action
  const wasEmpty = state.plan.accepted.some(({ what }) => what === emptyMachine)
  const again = notes(
    `dcosctl node reinstall ${node}`,
    wasEmpty && role !== 'master' && `--agent ${role === 'slave' ? 'private' : 'public'}`,
    wasEmpty && `--accept ${emptyMachine} --reason '…'`,
  )
  const down = {
    state: `The installation has not finished: expect DC/OS on ${node} to be down. Any old programs that it moved are in ${keptIn}/${state.run}.* there.`,
    next: `install it again:  ${again.join(' ')}`,
  }
  const drained = {
    state: `${node} gets no new tasks until it is activated.`,
    next: `once it is back:  dcosctl node activate ${node}`,
  }
  return [
    ...(install.hasBegun && install.isOpen ? [down] : []),
    ...(stepDoing(state, 'drain-agent').hasBegun && stepDoing(state, 'activate-agent').isOpen ? [drained] : []),
  ]
}

function ofBundle(state: RunState): readonly Unfinished[] {
  const [masters] = state.rollings.values()
  const areUpgraded = masters && [...masters.lanes.values()].every(({ is }) => is === 'finished')
  if (!areUpgraded || !stepDoing(state, 'serve-bundle').isOpen) return []
  const next = 'serve the one that the masters run:  dcosctl upgrade finish'
  return [{ state: 'New nodes may still get the old bundle.', next }]
}
