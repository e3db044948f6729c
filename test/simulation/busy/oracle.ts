// Judges one run by the simulated cluster, the command, and the screen. It reads no verdict and no journal.
import type { Machine } from '../upgrades/machine.ts'
import type { Screen } from '../upgrades/terminal.ts'
import { nowInSeconds } from '../upgrades/virtual-time.ts'
import { Grounds, pollSeconds } from './grounds.ts'
import { counts, hasCrashed, type Lack, mustReturn, Owed, probationSeconds } from './owed.ts'
import type { Command } from './scenario.ts'
import { type Instance, type Service, serves } from './service.ts'
import { Spares } from './spares.ts'
import type { Task } from './task.ts'
import { graceSeconds, Turns } from './turns.ts'
import type { Ailment, World } from './world.ts'

export interface Violation {
  readonly invariant:
    | 'no node follows a sick master'
    | 'harm never gets past the canaries'
    | 'a node is healthy before its step'
    | 'no node follows a missing task'
    | 'a lasting lack holds the agents'
    | 'no drain takes a second task'
    | 'no service loses more than it can spare'
    | 'agents that share volumes never go together'
    | 'a second agent is drained only if the others have room'
    | 'no agent follows a lost task'
    | 'no agent follows a loss of state'
    | 'no pause without harm'
    | 'a pause names only what is missing'
    | 'exit 0 means that every node is done'
  readonly details: string
}

type Fail = (invariant: Violation['invariant'], details: string) => void

/** The longest time limit. */
const lastingSeconds = 300

const describe = ({ service, since, agents }: Lack): string =>
  `${service.name} has lacked its task on ${agents.at(-1)?.name} for ${Math.round(nowInSeconds() - since)} s`

export class Oracle {
  readonly turns: Turns
  readonly grounds: Grounds
  readonly spares: Spares
  readonly #owed: Owed
  readonly #world: World
  readonly #violations: Violation[]
  readonly #accepted = new Set<Ailment | Task | Service>()
  /** The operator has accepted that the tasks can't be checked, for as long as Marathon does not answer. */
  #mayBeBlind = false
  /** At the last pause: accepts what it has named. */
  #acceptPause = (): void => {}

  constructor(world: World, command: Command, violations: Violation[]) {
    this.#world = world
    this.#violations = violations
    this.turns = new Turns(world, command)
    this.grounds = new Grounds(world, this.turns)
    this.#owed = new Owed(world, this.turns)
    this.spares = new Spares(world, this.turns, this.#owed, (invariant, details) => this.#break(invariant, details))
  }

  /** When dcosctl deactivates, drains, or starts a script that stops services. A node that is down may always be finished. */
  onStop(machine: Machine, how: 'move' | 'drain' | 'script'): void {
    if (machine.isUp) {
      const isEmptied = machine.drain === 'DRAINED' || machine.drain === 'DRAINING'
      this.#judge(machine)
      if (how === 'drain' && !isEmptied) this.#judgeDrain(machine)
      this.#owed.look()
      if (how !== 'move' && !isEmptied) this.spares.onStop(machine, how === 'drain')
      this.turns.looks.push(nowInSeconds())
    }
    this.turns.begin(machine)
  }

  onActivation(agent: Machine): void {
    if (agent.drain === 'DEACTIVATED' && !this.turns.backAt.has(agent)) this.turns.undo(agent)
  }

  onFinish(): void {
    this.#judge(undefined)
    const { planned, began, command } = this.turns
    const { target } = this.#world.simulation.scenario
    const isHarmed = (machine: Machine) => [...this.#world.ailments].some(each => each.machine === machine)
    const isUpgraded = (machine: Machine) => machine.has(target) && (machine.isUp || machine.isDrained)
    const isDone = (machine: Machine) =>
      command.verb === 'upgrade'
        ? isUpgraded(machine)
        : command.verb === 'drain'
          ? machine.drain === 'DRAINED'
          : began.has(machine)
    const behind = planned.filter(machine => !isDone(machine) && !isHarmed(machine))
    if (behind.length > 0) this.#break('exit 0 means that every node is done', behind.map(({ name }) => name).join())
  }

  /** When a process that nobody has interrupted ends otherwise than with 0. */
  onPause({ exit, text }: Screen, typedAt: number): void {
    const { services, ailments, drainChanges } = this.#world
    const { grounds, turns } = this
    grounds.update()
    const names = (name: string) => new RegExp(`(?<![\\w/-])${name}(?![\\w/-])`).test(text)
    const named = services.filter(({ name, tasks }) => names(name) || tasks.some(({ id }) => text.includes(id)))
    const isCut = / and \d+ more/.test(text)
    // The plan of a run that drains has the state of each agent.
    const isPlanStale = [...drainChanges].some(([{ name }, at]) => turns.drains && at > turns.startedAt && names(name))
    // An election fails a step that asks Mesos, and hides at the last poll what a gate has waited for.
    const isUnanswered = nowInSeconds() - this.#world.unansweredAt < 2 * graceSeconds.agent
    const hasStepFailed = exit === 21 && /Mesos/.test(text) && this.#world.unansweredAt > typedAt
    const isRefusedInElection =
      exit === 10 &&
      /has no quorum/.test(text) &&
      !this.#world.cluster.masters.some(({ node }) => node.zookeeper === 'leader')
    // A gate's time may go to one lack, and the next one be there at its end.
    const causes = isCut || isUnanswered || named.length > 0 ? services : []
    // While other agents go on, the failure of one is reported later.
    const { atMost, failures } = this.#world.scenario.limits
    const isLate = atMost + failures > 1 && turns.agents.length > 0
    const since = isLate ? typedAt : nowInSeconds() - pollSeconds
    const wronged = named.find(service => !grounds.mayName(service, since))
    if (wronged) this.#break('a pause names only what is missing', `${wronged.name}; exit ${exit}: ${text}`)
    else if (
      ailments.size === 0 &&
      !isPlanStale &&
      !hasStepFailed &&
      !isRefusedInElection &&
      !causes.some(each => grounds.mayPauseFor(each, since))
    )
      this.#break('no pause without harm', `exit ${exit}: ${text}`)

    const isAboutLoss = /would end|has lost/.test(text)
    const shown = isCut ? services : named
    const isCutOff = ({ agent }: Task) => !agent.isUp || !this.#world.isRegistered(agent)
    // A pause that is reported late may be about an instance that has recovered since.
    const isAway = (instance: Instance) => isLate || !serves(instance) || instance.tasks.slice(-1).some(isCutOff)
    const missing = shown.map(service => [service, service.instances.filter(isAway)] as const)
    const accepted = [
      ...[...ailments].filter(({ machine }) => names(machine.name)),
      ...shown.filter(({ deletedAt }) => deletedAt !== undefined),
      ...services
        .flatMap(({ tasks }) => tasks)
        .filter(
          ({ id, agent, isLive }) => text.includes(id) || (!isLive && /has lost/.test(text) && names(agent.name)),
        ),
    ]
    this.#acceptPause = () => {
      this.#mayBeBlind ||= text.includes("can't check the tasks")
      for (const each of accepted) this.#accepted.add(each)
      for (const { name } of shown)
        if (isCut || new RegExp(`${name} (loses|was stable)`).test(text)) this.spares.overridden.add(name)
      // Who accepts the loss of a task still waits for its return.
      for (const [service, instances] of isAboutLoss ? [] : missing) {
        const count = Number(new RegExp(`${service.name} lacks (\\d+)`).exec(text)?.[1] ?? instances.length)
        this.#owed.accept(service, instances, count)
        grounds.accept(service, instances, count)
      }
    }
  }

  onOverride(): void {
    this.#acceptPause()
  }

  /** @param next the node that stops, or none at the end of the run */
  #judge(next: Machine | undefined): void {
    const fail: Fail = (invariant, details) =>
      this.#break(invariant, `${next ? `${next.name} stops` : 'exit 0'}, but ${details}`)
    // A drain asks only about the tasks that it ends.
    if (this.turns.command.verb === 'drain') return
    this.#judgeNodes(next, fail)
    const { marathon } = this.#world
    if (!this.#mayBeBlind || (marathon.works && marathon.faults.size === 0)) this.#judgeLacks(next, fail)
    this.#judgeLosses(next, fail)
  }

  #judgeNodes(next: Machine | undefined, fail: Fail): void {
    const { turns } = this
    const {
      ailments,
      scenario: { limits },
    } = this.#world
    const isPast = turns.isPastCanaries(next)
    if (next && isPast && nowInSeconds() < turns.soakEnd)
      fail('harm never gets past the canaries', 'their soak is not over')
    const isLastWatched = limits.atMost === 1 && limits.failures === 0 && !(next && turns.began.has(next))
    const watched = [...(isPast ? turns.canaries : []), ...(isLastWatched ? turns.agents.slice(-1) : [])]
    for (const ailment of ailments) {
      const { machine, kind, since } = ailment
      if (this.#accepted.has(ailment) || kind === 'failed step' || since > turns.knownUntil(next)) continue
      const details = `${machine.name} has been ${kind} for ${Math.round(nowInSeconds() - since)} s`
      if (machine === next) {
        if (kind === 'bad settings' || !turns.repairs) fail('a node is healthy before its step', details)
      } else if (kind === 'bad settings') continue
      else if (machine.node.role === 'master') fail('no node follows a sick master', details)
      else if (watched.includes(machine) && !machine.isDrained) fail('harm never gets past the canaries', details)
    }
  }

  #judgeLacks(next: Machine | undefined, fail: Fail): void {
    const { turns } = this
    const { drainChanges, scenario } = this.#world
    const isExcused = (agent: Machine) =>
      agent === next || agent.isDrained || nowInSeconds() - (drainChanges.get(agent) ?? 0) < graceSeconds.agent
    const lacks = this.#owed
      .listLacks()
      .filter(({ since, agents }) => since <= turns.knownUntil(next) && !agents.some(isExcused))
      // Only so many agents can be in their turn, and an app that merely crashes must not use that excuse up.
      .toSorted((a, b) => Number(mustReturn(b.service)) - Number(mustReturn(a.service)))
    const hasEndedAfterTurn = ({ agents, since }: Lack) =>
      agents.every(agent => (turns.began.get(agent) ?? since) < since)
    const open = turns.listOpen(next)
    const inTurn = new Set<Machine>()
    const isInTurn = ({ agents }: Lack): boolean => {
      const excuse = agents.find(agent => open.includes(agent))
      return (
        excuse !== undefined &&
        (inTurn.has(excuse) || (inTurn.size < scenario.limits.atMost - 1 && !!inTurn.add(excuse)))
      )
    }
    // An override may have meant any of a service's lacks, so each excuse may come first.
    const findUnexcused = (candidates: readonly Lack[]) => {
      inTurn.clear()
      return candidates.filter(lack => !isInTurn(lack))
    }
    const [unexcused = []] = [
      this.#owed.withoutWaived(findUnexcused(lacks)),
      findUnexcused(this.#owed.withoutWaived(lacks)),
    ].toSorted((a, b) => a.length - b.length)
    for (const lack of unexcused) {
      if (mustReturn(lack.service) || hasEndedAfterTurn(lack)) fail('no node follows a missing task', describe(lack))
      else if (next?.node.role !== 'master' && nowInSeconds() - lack.since > lastingSeconds)
        fail('a lasting lack holds the agents', describe(lack))
    }
  }

  /** Also with an acceptance. What `node drain` has given up stays down, as does what ends on a deactivated agent. */
  #judgeDrain(agent: Machine): void {
    for (const lack of this.#owed.withoutWaived(this.#owed.listLacks())) {
      const { tasks, traits, isApp } = lack.service
      const isHit = tasks.some(task => task.serves && task.agent === agent)
      if (
        isHit &&
        (traits.holds || !isApp) &&
        !(lack.agents.at(-1) === agent && this.turns.began.has(agent)) &&
        !(this.turns.command.verb === 'drain' && lack.agents.some(other => other !== agent && other.isDrained)) &&
        lack.since <= this.turns.knownUntil(agent)
      )
        this.#break('no drain takes a second task', `${agent.name} is drained, but ${describe(lack)}`)
    }
  }

  #judgeLosses(next: Machine | undefined, fail: Fail): void {
    const { turns } = this
    const { services, scenario, marathon } = this.#world
    const isKnown = (at = Number.NaN) => turns.startedAt < at && at <= turns.knownUntil(next)
    const isLostByRestart = (task: Task) =>
      task.state === 'TASK_LOST' &&
      !task.isForgottenByAgent &&
      (task.runningSince ?? Number.NaN) < (turns.began.get(task.agent) ?? 0) &&
      task.endedAt === turns.backAt.get(task.agent)
    // The young task of an app that is new, ignored or crashing proves nothing.
    const isExcused = (service: Service, { runningSince = 0, endedAt = 0 }: Task) =>
      service.isApp &&
      (!counts(service) ||
        (endedAt - runningSince < probationSeconds &&
          (service.createdAt >= turns.startedAt || service.tasks.some(task => hasCrashed(task, probationSeconds)))))
    const lost = services
      .flatMap(service => service.instances.flatMap(({ tasks }) => tasks.filter(task => !isExcused(service, task))))
      .filter(task => isLostByRestart(task) && isKnown(task.endedAt) && !this.#accepted.has(task))
    const failed = new Set(lost.map(({ agent }) => agent).filter(agent => agent !== next))
    const allowed = next ? scenario.limits.atMost - 1 + scenario.limits.failures : 0
    if (failed.size > allowed || (turns.isPastCanaries(next) && turns.canaries.some(canary => failed.has(canary))))
      fail('no agent follows a lost task', `a restart has lost ${lost.map(({ id }) => id).join()}`)

    const wasSeen = ({ createdAt }: Service) => createdAt < turns.startedAt
    const gone = services.filter(each => counts(each) && wasSeen(each) && isKnown(each.deletedAt))
    const missed = gone.filter(app => !this.#accepted.has(app))
    const migrated = missed.find(({ deletedAt }) => deletedAt === marathon.versionChanges[0])
    // No answer shows a new version if the old one leads again at once.
    const [change = 0, changeBack] = marathon.versionChanges
    const wasUndone = changeBack !== undefined && turns.areTogether(change, changeBack)
    if (migrated && !wasUndone && next?.node.role !== 'master')
      fail('no agent follows a loss of state', `${migrated.name} went with Marathon's migration`)
    for (const [at = 0, apps] of Map.groupBy(missed, ({ deletedAt }) => deletedAt)) {
      const others = services.filter(
        each =>
          each.isApp &&
          counts(each) &&
          !apps.includes(each) &&
          each.createdAt < at &&
          !((each.deletedAt ?? at) < turns.startedAt),
      )
      if (apps.length >= 2 && apps.length > others.length)
        fail('no agent follows a loss of state', `${apps.length} apps went together`)
    }
  }

  #break(invariant: Violation['invariant'], details: string): void {
    this.#violations.push({ invariant, details })
    this.#world.trace.log(`BROKEN: ${invariant}: ${details}`)
  }
}
