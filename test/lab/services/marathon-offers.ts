// How the simulated Marathon uses one round of offers: it fills the first that fits, and notes why it declines others.
// Rules: mesosphere/marathon mesos/{ResourceMatcher,Constraints,NoOfferMatchReason}.scala. DC/OS allows 100 instances on an offer.
import { type JsonObject, listAt, objectAt, textAt } from './json.ts'
import type { Amounts, ClusterReport, Offer, Place } from './lab-messages.ts'
import { type App, amountOf, hostPortsOf, instancesOf } from './marathon-app.ts'

/** An offer counts for the first of its reasons. */
const reasons = [
  'UnfulfilledRole',
  'UnfulfilledConstraint',
  'NoCorrespondingReservationFound',
  'AgentMaintenance',
  'InsufficientCpus',
  'InsufficientMemory',
  'InsufficientDisk',
  'InsufficientGpus',
  'InsufficientPorts',
  'DeclinedScarceResources',
] as const
type Reason = (typeof reasons)[number]

/** An offer from a remote region is declined too, but counts for none of the reasons. */
type Decline = Reason | 'remote region'

/** Why each agent's last offer was declined, by the agent's id. */
export type Declines = Map<string, Decline>

/** `rejectSummaryLastOffers` of `/v2/queue`. */
export function summarizeDeclines(declines: Declines): readonly JsonObject[] {
  const all = [...declines.values()]
  const earlier = (index: number): readonly Decline[] => reasons.slice(0, index)
  return reasons.map((reason, index) => ({
    reason,
    declined: all.filter(each => each === reason).length,
    processed: all.filter(each => !earlier(index).includes(each)).length,
  }))
}

type Constraint = { readonly field: string; readonly operator: string; readonly value: string }

function constraintsOf({ kind, definition }: App): readonly Constraint[] {
  if (kind === 'pod')
    return listAt(objectAt(objectAt(definition, 'scheduling'), 'placement'), 'constraints').map(each => ({
      field: textAt(each, 'fieldName'),
      operator: textAt(each, 'operator'),
      value: textAt(each, 'value'),
    }))
  return listAt(definition, 'constraints').map(each => {
    const [field = '', operator = '', value = ''] = Array.isArray(each) ? each.map(String) : []
    return { field, operator, value }
  })
}

type Value = string | undefined

/** `taken` has the field's value for each other instance. */
function meets({ operator, value }: Constraint, offered: Value, taken: readonly Value[], request: Request): boolean {
  if (offered === undefined) return operator === 'UNLIKE'
  const here = taken.filter(each => each === offered).length
  if (operator === 'UNIQUE') return here === 0
  if (operator === 'MAX_PER') return here === 0 || here < Number(value)
  if (operator === 'IS') return offered === value
  if (operator === 'CLUSTER') return offered === (value || (taken[0] ?? offered))
  if (operator !== 'GROUP_BY') return new RegExp(`^(?:${value})$`).test(offered) === (operator === 'LIKE')

  const wantedGroups = value === 'inf' ? 2 ** 31 - 1 : Number(value) || 0
  const sizes = [...Map.groupBy(taken, each => each).values()].map(({ length }) => length)
  // The rule changed in 1.10.34. The lab's DC/OS 2.1 has an earlier one, in which the number is only a minimum.
  if (request.minor < 11) return here === 0 || (sizes.length >= wantedGroups && here === Math.min(...sizes))
  if (wantedGroups === 0) throw new DivisionByZeroError()

  const instances = instancesOf(request.app)
  const share = Math.floor(instances / wantedGroups)
  const beyondShare = sizes.reduce((sum, size) => sum + Math.max(0, size - share), 0)
  if (here === 0) return sizes.length < wantedGroups
  return here < share || (here === share && beyondShare < instances % wantedGroups)
}

/** What GROUP_BY without a number causes. The launch queue does not survive it. */
export class DivisionByZeroError extends Error {}

type Request = {
  readonly app: App
  /** Of Marathon's version. */
  readonly minor: number
  readonly role: string
  readonly amounts: Amounts
  /** Where the other instances of this version are. */
  readonly taken: readonly Place[]
  /** The fixed ports that tasks have on an agent. */
  readonly listPortsOn: (agentId: string) => readonly number[]
  readonly declines: Declines
}

export class OfferRound {
  /** With what is left of each. */
  readonly #offers: Offer[]
  readonly #attributes: ClusterReport['attributes']
  readonly #region: string | undefined
  /** The fixed ports that this round has given away, by the agent's id. */
  readonly #ports = new Map<string, number[]>()

  constructor({ offers, attributes, region }: Pick<ClusterReport, 'offers' | 'attributes' | 'region'>) {
    // Mesos offers agents in any order. This one lets a test come out the same each time.
    this.#offers = offers.toSorted((a, b) => a.host.localeCompare(b.host, 'en', { numeric: true }))
    this.#attributes = attributes
    this.#region = region
  }

  /** Takes the resources of one instance from the first offer that fits. @throws DivisionByZeroError */
  take(request: Request): Place | undefined {
    const { app, role, amounts, declines } = request
    for (const [index, offer] of this.#offers.entries()) {
      if (offer.role !== role && !offer.isForAnyRole) continue
      const { agentId, host, unreserved, gpus = 0 } = offer
      const reason = this.#findReasonToDecline(offer, request)
      if (reason) {
        declines.set(agentId, reason)
        continue
      }
      // Mesos counts in thousandths.
      const left = (name: keyof Amounts) => Math.round((unreserved[name] - amounts[name]) * 1000) / 1000
      this.#offers[index] = {
        ...offer,
        unreserved: { cpus: left('cpus'), mem: left('mem'), disk: left('disk') },
        gpus: gpus - amountOf(app, 'gpus'),
      }
      this.#ports.getOrInsert(agentId, []).push(...hostPortsOf(app))
      return { agentId, host }
    }
    return undefined
  }

  #findReasonToDecline(offer: Offer, request: Request): Decline | undefined {
    const { app, amounts, taken, listPortsOn } = request
    const { agentId, unreserved, gpus = 0 } = offer
    const constraints = constraintsOf(app)

    // Marathon looks at all constraints, also after one that is not met.
    const unmet = constraints.filter(constraint => {
      const valueAt = (place: Place) => this.#valueOf(constraint.field, place)
      return !meets(constraint, valueAt(offer), taken.map(valueAt), request)
    })
    if (unmet.length > 0) return 'UnfulfilledConstraint'

    if (unreserved.cpus < amounts.cpus) return 'InsufficientCpus'
    if (unreserved.mem < amounts.mem) return 'InsufficientMemory'
    if (unreserved.disk < amounts.disk) return 'InsufficientDisk'
    if (gpus < amountOf(app, 'gpus')) return 'InsufficientGpus'

    const wastesGpus = gpus > 0 && amountOf(app, 'gpus') === 0
    const mayWasteGpus = textAt(app.definition.labels, 'GPU_SCHEDULING_BEHAVIOR') === 'unrestricted'
    if (wastesGpus && !mayWasteGpus) return 'DeclinedScarceResources'

    const region = this.#valueOf('@region', offer)
    const mayBeRemote = constraints.some(({ field }) => field === '@region' || field === '@zone')
    if (region !== undefined && region !== this.#region && !mayBeRemote) return 'remote region'

    const isTaken = (port: number) => [...listPortsOn(agentId), ...(this.#ports.get(agentId) ?? [])].includes(port)
    return hostPortsOf(app).some(port => port !== 0 && isTaken(port)) ? 'InsufficientPorts' : undefined
  }

  #valueOf(field: string, { agentId, host }: Place): Value {
    return /^@?hostname$/.test(field) ? host : this.#attributes[agentId]?.[field]
  }
}
