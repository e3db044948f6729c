// How the simulated Marathon uses one round of offers: it fills the first that fits, and notes why it declines others.
// Rules: mesosphere/marathon mesos/{ResourceMatcher,Constraints,NoOfferMatchReason}.scala. DC/OS allows 100 instances on an offer.
import { type JsonObject, listAt, objectAt, textAt } from './json.ts'
import type { Amounts, ClusterReport, Offer, Place } from './lab-messages.ts'
import { type App, amountOf, instancesOf } from './marathon-app.ts'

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

/** Why each agent's last offer was declined, by the agent's id. */
export type Declines = Map<string, Reason>

/** `rejectSummaryLastOffers` of `/v2/queue`. */
export function summarizeDeclines(declines: Declines): readonly JsonObject[] {
  const all = [...declines.values()]
  return reasons.map((reason, index) => ({
    reason,
    declined: all.filter(each => each === reason).length,
    processed: all.filter(each => reasons.indexOf(each) >= index).length,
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
function meets({ operator, value }: Constraint, offered: Value, taken: readonly Value[], instances: number): boolean {
  if (offered === undefined) return operator === 'UNLIKE'
  const here = taken.filter(each => each === offered).length
  if (operator === 'UNIQUE') return here === 0
  if (operator === 'MAX_PER') return here === 0 || here < Number(value)
  if (operator === 'IS') return offered === value
  if (operator === 'CLUSTER') return offered === (value || (taken[0] ?? offered))
  if (operator !== 'GROUP_BY') return new RegExp(`^(?:${value})$`).test(offered) === (operator === 'LIKE')
  const wantedGroups = Number(value) || 1
  const groups = [...Map.groupBy(taken, each => each).values()]
  const share = Math.floor(instances / wantedGroups)
  const beyondShare = groups.reduce((sum, { length }) => sum + Math.max(0, length - share), 0)
  if (here === 0) return groups.length < wantedGroups
  return here < share || (here === share && beyondShare < instances % wantedGroups)
}

type Request = {
  readonly app: App
  readonly role: string
  readonly amounts: Amounts
  /** Where the other instances of this version are. */
  readonly taken: readonly Place[]
  readonly declines: Declines
}

export class OfferRound {
  /** With what is left of each. */
  readonly #offers: Offer[]
  readonly #attributes: ClusterReport['attributes']

  constructor({ offers, attributes }: Pick<ClusterReport, 'offers' | 'attributes'>) {
    // Mesos offers agents in any order. This one lets a test come out the same each time.
    this.#offers = offers.toSorted((a, b) => a.host.localeCompare(b.host, 'en', { numeric: true }))
    this.#attributes = attributes
  }

  /** Takes the resources of one instance from the first offer that fits. */
  take(request: Request): Place | undefined {
    const { role, amounts, declines } = request
    for (const [index, offer] of this.#offers.entries()) {
      if (offer.role !== role && !offer.isForAnyRole) continue
      const { agentId, host, unreserved } = offer
      const reason = this.#findReasonToDecline(offer, request)
      if (reason) {
        declines.set(agentId, reason)
        continue
      }
      // Mesos counts in thousandths.
      const left = (name: keyof Amounts) => Math.round((unreserved[name] - amounts[name]) * 1000) / 1000
      this.#offers[index] = { ...offer, unreserved: { cpus: left('cpus'), mem: left('mem'), disk: left('disk') } }
      return { agentId, host }
    }
    return undefined
  }

  #findReasonToDecline(offer: Offer, { app, amounts, taken }: Request): Reason | undefined {
    const isMet = (constraint: Constraint) => {
      const { field } = constraint
      const valueAt = ({ agentId, host }: Place) =>
        /^@?hostname$/.test(field) ? host : this.#attributes[agentId]?.[field]
      return meets(constraint, valueAt(offer), taken.map(valueAt), instancesOf(app))
    }
    if (!constraintsOf(app).every(isMet)) return 'UnfulfilledConstraint'
    if (offer.unreserved.cpus < amounts.cpus) return 'InsufficientCpus'
    if (offer.unreserved.mem < amounts.mem) return 'InsufficientMemory'
    if (offer.unreserved.disk < amounts.disk) return 'InsufficientDisk'
    return amountOf(app, 'gpus') > 0 ? 'InsufficientGpus' : undefined
  }
}
