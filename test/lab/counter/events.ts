// What the counting client and the watcher record, and what follows from it. Uses nothing of dcosctl.

export const counterPath = '/counter'

export interface MemberState {
  /** `down` has no open port. `waiting` answers, but serves no clients. */
  readonly mode: 'down' | 'waiting' | 'leader' | 'follower' | 'observer' | 'standalone'
  readonly version?: string
  /** Only of a leader. Each election adds one. */
  readonly epoch?: number
}

export type CounterEvent =
  | { readonly type: 'acknowledged'; readonly number: number }
  | { readonly type: 'disconnected' | 'expired' }
  | ({ readonly type: 'member'; readonly name: string } & MemberState)

export type TimedEvent = CounterEvent & { readonly atMs: number }

export interface Summary {
  readonly acknowledged: number
  readonly expiredSessions: number
  /** An outage lasts from the last acknowledged write before a lost connection to the first one after it. */
  readonly longestOutageMs: number
  readonly totalOutageMs: number
  /** A member counts as down from when its port closes until it serves again. An election alone takes nobody down. */
  readonly maxDown: number
  /** The members in the order in which they went down. */
  readonly stopped: readonly string[]
  readonly elections: number
  /** The leader at the start, and that of each later epoch. */
  readonly leaders: readonly string[]
  /** What each member last reported. */
  readonly versions: Readonly<Record<string, string>>
}

/** Sums up the events from index `from` on. Earlier ones only give the state at the start. */
export const summarize = (events: readonly TimedEvent[], from = 0): Summary => ({
  ...summarizeClient(events, from),
  ...summarizeDowntime(events, from),
  ...summarizeLeaders(events, from),
  versions: Object.fromEntries(
    events.flatMap(event => (event.type === 'member' && event.version ? [[event.name, event.version]] : [])),
  ),
})

function summarizeClient(events: readonly TimedEvent[], from: number) {
  const outagesMs: number[] = []
  let lastMs: number | undefined
  let isCutOff = false
  for (const [index, { type, atMs }] of events.entries()) {
    if (type === 'disconnected') isCutOff = true
    if (type !== 'acknowledged') continue
    if (isCutOff && index >= from) outagesMs.push(atMs - (lastMs ?? atMs))
    lastMs = atMs
    isCutOff = false
  }
  const count = (type: CounterEvent['type']) => events.slice(from).filter(event => event.type === type).length
  return {
    acknowledged: count('acknowledged'),
    expiredSessions: count('expired'),
    longestOutageMs: Math.max(0, ...outagesMs),
    totalOutageMs: outagesMs.reduce((sum, ms) => sum + ms, 0),
  }
}

function summarizeDowntime(events: readonly TimedEvent[], from: number) {
  const down = new Set<string>()
  const stopped: string[] = []
  let maxDown = 0
  for (const [index, event] of events.entries()) {
    if (event.type === 'member' && event.mode === 'down') {
      if (index >= from && !down.has(event.name)) stopped.push(event.name)
      down.add(event.name)
    } else if (event.type === 'member' && event.mode !== 'waiting') down.delete(event.name)
    if (index >= from) maxDown = Math.max(maxDown, down.size)
  }
  return { maxDown, stopped }
}

function summarizeLeaders(events: readonly TimedEvent[], from: number) {
  let terms: { readonly name: string; readonly epoch: number }[] = []
  for (const [index, event] of events.entries()) {
    if (event.type !== 'member' || event.epoch === undefined || event.epoch <= (terms.at(-1)?.epoch ?? -1)) continue
    terms = [...(index >= from ? terms : []), { name: event.name, epoch: event.epoch }]
  }
  return { elections: (terms.at(-1)?.epoch ?? 0) - (terms[0]?.epoch ?? 0), leaders: terms.map(({ name }) => name) }
}
