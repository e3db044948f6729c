// Fake steps of a fake node: nothing is started. It answers the look, start and follow scripts of node steps from what a test says became of the script.

import { ScriptFailedError, SshConnectionLostError } from '../../src/clients/ssh/errors.ts'
import type { RunScriptOptions } from '../../src/clients/ssh/host.ts'
import {
  checkNodeCanRunStepsScript,
  findOtherRunningStepScript,
  followStepScript,
  removeStepScript,
  startStepScript,
  stepStateScript,
} from '../../src/clients/ssh/step-scripts.ts'
import type { FakeNode } from './fake-node.ts'

export interface FakeStep {
  /** As it came on stdin. */
  readonly script: string
  /** `lost`: the node rebooted while it ran. `stopped`: by `systemctl stop`. */
  state: 'running' | 'ended' | 'lost' | 'stopped'
  exit: number
  output: string
  /** In seconds since 1970. Without them the node does not say how old or how silent the step is. */
  times?: { readonly startedAt: number; printedAt: number }
}

/** What becomes of a script once it is started. */
export interface Script {
  readonly exit: number
  readonly output: string
  /** Carried out when the script ends (or is cut off). */
  effect?(node: FakeNode): void
  /** `cut-off`: the node rebooted while it ran. `for-ever`: it still runs whenever somebody asks. */
  readonly ends?: 'in-order' | 'cut-off' | 'for-ever'
}

/** Which question is lost on the way: the node has heard it, the answer never comes. */
export type Lost = 'look' | 'start' | 'follow'

export const nowSeconds = (): number => Math.floor(Date.now() / 1000)

export class FakeSteps {
  /** By the step's folder on the node. */
  readonly begun = new Map<string, FakeStep>()
  /** The next answers that are lost, in order. */
  readonly lose: Lost[] = []
  /** Then no step can be started. */
  isDiskFull = false
  /** What the probe fails with. */
  problem: string | undefined
  becomes: Script = { exit: 0, output: 'done\n' }
  /** Instead of `becomes`: carries out each script in its own time, whether anybody follows it or not. */
  onStart: ((step: FakeStep, unit: string) => void) | undefined

  /** Undefined for a script that has nothing to do with steps. */
  answer(node: FakeNode, script: string, { variables, stdin }: RunScriptOptions): string | undefined {
    const { base = '', runFolder, folder = '', unit = '', offset } = (variables ?? {}) as Record<string, string>
    if (script === stepStateScript) {
      return this.#sent(node, 'look', this.#look(folder) + (base && !this.#other(base, unit) ? 'other=none\n' : ''))
    }
    if (script === checkNodeCanRunStepsScript) {
      if (this.problem !== undefined) throw new ScriptFailedError(node.name, 4, this.problem, 'looking at a step')
      return this.#look(folder)
    }
    if (script === removeStepScript) {
      for (const each of this.begun.keys()) if (each.startsWith(`${runFolder}/`)) this.begun.delete(each)
      return ''
    }
    if (script === findOtherRunningStepScript) return this.#other(base, unit)
    if (script === startStepScript) {
      if (this.isDiskFull) throw new ScriptFailedError(node.name, 1, 'sh: 51: printf: printf: I/O error', 'starting')
      const busy = this.begun.has(folder) ? '' : this.#other(base, unit)
      if (busy) return this.#sent(node, 'start', busy)
      const start = this.#start(folder, unit, Buffer.from(stdin ?? []).toString('utf8'))
      return this.#sent(node, 'start', `start=${start}\n${this.#look(folder)}`)
    }
    if (script === followStepScript) return this.#sent(node, 'follow', this.#follow(node, folder, Number(offset)))
    return undefined
  }

  /** The only script that was begun. */
  get script(): string {
    const [only, ...others] = this.begun.values()
    if (!only || others.length > 0) throw new Error(`${this.begun.size} steps were begun, not one`)
    return only.script
  }

  #sent(node: FakeNode, which: Lost, answer: string): string {
    if (this.lose[0] !== which) return answer
    this.lose.shift()
    throw new SshConnectionLostError(node.name, { what: `the line to ${node.name} was dropped` })
  }

  /** Names a running step of another unit, as the node does. */
  #other(base: string, unit: string): string {
    for (const [folder, { state, times }] of this.begun) {
      const place = folder.slice(base.length + 1)
      const its = `dcosctl-${place.replace('/', '-')}`
      if (state !== 'running' || its === unit) continue
      return `busy=${its} ${place} ${times ? `${times.startedAt} ${nowSeconds()} ${times.printedAt}` : 1800000000}\n`
    }
    return ''
  }

  #start(folder: string, unit: string, script: string): 'begun' | 'found' {
    if (this.begun.has(folder)) return 'found'
    const step: FakeStep = { script, state: 'running', exit: 0, output: '' }
    this.begun.set(folder, step)
    this.onStart?.(step, unit)
    return 'begun'
  }

  #follow(node: FakeNode, folder: string, offset: number): string {
    const step = this.begun.get(folder)
    if (step?.state === 'running' && !this.onStart) this.#goOn(node, step)
    const rest = Buffer.from(step?.output ?? '').subarray(offset)
    return `${this.#look(folder)}${rest.toString('base64')}\n`
  }

  #goOn(node: FakeNode, step: FakeStep): void {
    const { exit, output, effect, ends = 'in-order' } = this.becomes
    step.output = output
    if (ends === 'for-ever') return
    step.exit = exit
    step.state = ends === 'in-order' ? 'ended' : 'lost'
    effect?.(node)
  }

  #look(folder: string): string {
    const step = this.begun.get(folder)
    const lines = [
      'boot=boot-2',
      `ActiveState=${step?.state === 'running' ? 'active' : 'inactive'}`,
      'SubState=running',
    ]
    if (step) {
      lines.push('folder=there', `started=${step.state === 'lost' ? 'boot-1' : 'boot-2'} none 7 1800000000`)
      if (step.state === 'ended') lines.push(`exit=${step.exit}`)
      lines.push(`output=${Buffer.byteLength(step.output)}`)
      if (step.times && step.state !== 'ended') lines.push(`silent=${nowSeconds() - step.times.printedAt}`)
    }
    return `${lines.join('\n')}\nend=look\n`
  }
}
