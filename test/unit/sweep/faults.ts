// Records the scripts and requests of a scene, and then plays it again with one of them broken at a time.

import { Duplex, Readable } from 'node:stream'
import { setTimeout } from 'node:timers/promises'
import { ScriptFailedError, SshConnectionLostError } from '../../../src/clients/ssh/errors.ts'
import type { Host } from '../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { invalidateRequestCache } from '../../../src/cluster/discovery/request-cache.ts'
import { cleanUpAndAbandonRun, executePlan, executeResumedRun } from '../../../src/engine/engine.ts'
import type { RunEvent } from '../../../src/engine/events.ts'
import type { EnginePorts } from '../../../src/engine/ports.ts'
import { replayRunEvents } from '../../../src/engine/state.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { actionHandlers } from '../../../src/runs/actions.ts'
import { gateChecks } from '../../../src/runs/gates.ts'
import { type Store, StoreError } from '../../../src/store/store.ts'

/** `fails` before it has any effect. `is empty` and `is lost` have their effect, but no output, or no end. */
export type Way = 'fails' | 'is empty' | 'is lost'

export class Faults {
  /** Each with the ways in which it can break. */
  readonly calls = new Map<string, Set<Way>>()
  readonly #countByName = new Map<string, number>()
  readonly #broken: string | undefined
  readonly #way: Way | undefined
  isOn = true
  readonly isRecording: boolean

  constructor(broken?: string, way?: Way) {
    this.isRecording = broken === undefined
    this.#broken = broken
    this.#way = way
  }

  /** Counts a call, and returns how it breaks. */
  see(name: string, ...ways: Way[]): { readonly way: Way | undefined; allow(way: Way): void } {
    if (!this.isOn) return { way: undefined, allow() {} }
    const count = (this.#countByName.get(name) ?? 0) + 1
    this.#countByName.set(name, count)
    const allowed = new Set(ways)
    this.calls.set(`${name} #${count}`, allowed)
    return { way: this.#broken === `${name} #${count}` ? this.#way : undefined, allow: way => allowed.add(way) }
  }

  onHost(host: Host): Host {
    const lost = () => new SshConnectionLostError(host.name, { what: `the connection to ${host.name} was lost` })
    const nameOf = (purpose: string) => `${host.name}: ${purpose.replace(/\/.*\//, '')}`
    return {
      ...host,
      run: async (script, options) => {
        const { way, allow } = this.see(nameOf(options.purpose), 'fails')
        if (way === 'fails') return { exit: 1, stdout: '', stderr: 'sh: 1: Cannot fork\n' }
        const result = await host.run(script, options)
        allow(result.stdout === '' ? 'is lost' : 'is empty')
        if (way === 'is lost') throw lost()
        return way ? { ...result, stdout: '' } : result
      },
      stream: async (script, options) => {
        const { way } = this.see(nameOf(options.purpose), 'fails', 'is empty')
        if (way === 'fails') throw new ScriptFailedError(host.name, 1, 'sh: 1: Cannot fork\n', options.purpose)
        return way ? Readable.from([]) : host.stream(script, options)
      },
      connect: async (port, options) => {
        const { way } = this.see(`${host.name}: port ${port}`, 'fails', 'is empty')
        if (way === 'fails') throw lost()
        if (!way) return host.connect(port, options)
        const line = new Duplex({ read() {}, write: (_bytes, _encoding, done) => done() })
        line.push(null)
        return line
      },
      http: async request => {
        const { way } = this.see(`${host.name}: ${request.path}`, 'fails', 'is empty')
        if (way === 'fails') throw lost()
        return way ? { status: 200, headers: {}, body: Buffer.alloc(0) } : host.http(request)
      },
    }
  }

  onStore(store: Store): Store {
    const see = (name: string, other: Way) => {
      const { way } = this.see(name, 'fails', other)
      if (way === 'fails') throw new StoreError('unreachable', store.where, 'it does not answer')
      return way
    }
    return {
      ...store,
      get: async (key, range) => (see(`get ${key}`, 'is empty') ? Readable.from([]) : store.get(key, range)),
      async *list(prefix) {
        if (!see(`list ${prefix}`, 'is empty')) yield* store.list(prefix)
      },
      async delete(keys) {
        const way = see(`delete ${keys[0]}`, 'is lost')
        await store.delete(keys)
        if (way) throw new StoreError('unreachable', store.where, 'its answer was lost')
      },
    }
  }

  /** Returns the context of a new process. Only the named node, and the store, break. */
  open(ctx: ClusterContext, brokenNode: string): ClusterContext {
    const host = async (name: string) => {
      const real = await ctx.hosts.host(name)
      return name === brokenNode ? this.onHost(real) : real
    }
    return {
      ...ctx,
      cache: new Map(),
      hosts: { ...ctx.hosts, host },
      store: async () => this.onStore(await ctx.store()),
    }
  }
}

/** Returns what went wrong with each fault. A scene throws if its world ends up wrong. */
export async function sweep(
  scene: (faults: Faults) => Promise<void>,
  atOnce = 1,
  isWanted = (_call: string, _index: number) => true,
) {
  const recording = new Faults()
  await scene(recording)
  const cases = [...recording.calls]
    .filter(([call], index) => isWanted(call, index))
    .flatMap(([call, ways]) => [...ways].map(way => ({ call, way })))
  const found: string[] = []
  const left = [...cases]
  const play = async () => {
    for (let next = left.shift(); next; next = left.shift()) {
      const { call, way } = next
      await scene(new Faults(call, way)).catch((error: Error) => found.push(`${call} ${way}: ${error.message}`))
    }
  }
  await Promise.all(Array.from({ length: atOnce }, play))
  return { found, count: cases.length }
}

/** A run of the real engine, actions and gates. It needs no lock, and its waits take no time. */
export function runOf(plan: DcosPlan, run = '2026-11-21T030000Z-0001') {
  const events: RunEvent[] = []
  let skippedMs = 0
  const never = new AbortController().signal
  const portsFor = (ctx: ClusterContext) =>
    ({
      processIdentity: { user: 'ann', host: 'desk', pid: 1 },
      ctx,
      performers: actionHandlers,
      checkers: gateChecks,
      choose: async () => ({ wait: 'there are no lanes' }),
      journal: { append: async added => void events.push(...added) },
      clock: {
        now: () => new Date(),
        monotonic: () => performance.now() + skippedMs,
        async sleep(ms, signal) {
          // The limit of a single question keeps real time.
          if (ms > 20_000) return setTimeout(ms, undefined, { signal })
          skippedMs += ms
          invalidateRequestCache(ctx)
        },
      },
      lock: { token: 1, lossSignal: never, assertHeld: async () => {} },
      interruption: { stop: never, detach: never },
      stepEnded: () => invalidateRequestCache(ctx),
      emit() {},
      lookingAt() {},
      rendererFailed() {},
    }) as EnginePorts
  const state = () => {
    const replayed = replayRunEvents(events)
    if (!replayed) throw new Error('the run has not started')
    return replayed
  }
  return {
    state,
    start: (ctx: ClusterContext) => executePlan(plan, run, portsFor(ctx)),
    resume: (ctx: ClusterContext) => executeResumedRun(state(), portsFor(ctx)),
    abandon: (ctx: ClusterContext) => cleanUpAndAbandonRun(state(), portsFor(ctx), 'ann', 'a test'),
    events,
  }
}
