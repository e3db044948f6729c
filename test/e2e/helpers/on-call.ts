// Somebody on call who has never seen dcosctl: types what it suggests, word for word, until it suggests nothing more.
import { until } from '../../lab/deadline.ts'
import { type Suggestion, suggestionsIn } from './suggestions.ts'

/** What a command printed, and how it ended. */
interface Printed {
  readonly exit: number
  readonly text: readonly string[]
}

/** Types a line on one host. `answer` says what the person replies to a question on the screen. */
export type Shell = (line: string, answer: (screen: string) => string | undefined) => Promise<Printed>

export interface Night {
  readonly isSolved: boolean
  readonly commands: readonly string[]
  /** Every command with all that it printed. */
  readonly transcript: string
}

const mostRounds = 6
const mostCommands = 40
/** Seconds that somebody waits who is told to. */
const longestWait = 900

export interface Person {
  /** What they wanted when the trouble began. */
  readonly first?: string
  /** Where their age key is. */
  readonly ageKey?: string
  /** What they paste when asked for a host key's fingerprint. */
  fingerprint?(): string
  /** Does what a suggestion asks for in words, such as renewing a certificate. @returns false for what this person can't do */
  act?(words: string): Promise<boolean>
}

/** @param login the shell of a host; undefined where nobody can log in to it */
export async function spendNight(
  desk: Shell,
  login: (host: string) => Shell | undefined,
  { first = 'dcosctl status', ageKey = 'FILE', fingerprint, act = async () => false }: Person = {},
): Promise<Night> {
  const commands: string[] = []
  const transcript: string[] = []
  const repairs: string[] = []

  function answer(screen: string): string | undefined {
    if (screen.startsWith('Press Enter to ')) return ''
    if (screen.endsWith('age key:')) return ageKey
    if (screen.endsWith('for the journal:')) return 'called at night'
    return screen.endsWith('fingerprint:') ? fingerprint?.() : /Type `([^`]+)` to [^:]*:$/.exec(screen)?.[1]
  }

  async function type(line: string, on?: string): Promise<Printed> {
    if (commands.length >= mostCommands) throw new Error(`${mostCommands} commands did not help`)
    const shell = on === undefined ? desk : login(on)
    commands.push(`${on ?? 'desk'}$ ${line}`)
    transcript.push(`${on ?? 'desk'}$ ${line}`)
    if (!/^dcosctl (status|check)/.test(line)) repairs.push(line)
    const printed = (await shell?.(line, answer)) ?? { exit: 255, text: [`${on} can't be reached`] }
    transcript.push(...printed.text, `[exit ${printed.exit}]`, '')
    return printed
  }

  /** Looks again and again while `status` says so. */
  async function wait(): Promise<void> {
    transcript.push('(waits)', '')
    await until(
      'there is something to do',
      longestWait,
      async () => !isToWait(await desk('dcosctl status', answer)),
      5000,
    )
  }

  /** What was typed before the last look at the cluster, and has not made it healthy. */
  let useless = new Set<string>()

  /**
   * Types the suggestions in order, on the host that printed them. Once one has helped, skips those
   * that begin with "or" or "if". Returns whether one helped.
   */
  async function follow(suggestions: readonly Suggestion[], after: string, here?: string): Promise<boolean> {
    const fresh = suggestions.filter(({ command }) => command === undefined || !useless.has(withReason(command)))
    let hasHelped = false
    for (const suggestion of fresh.some(({ command }) => command !== undefined) ? fresh : suggestions) {
      if (hasHelped && /^(or|if)\b/.test(suggestion.words)) continue
      if (/^wait\b/.test(suggestion.words)) {
        await wait()
        return true
      }
      if (await act(suggestion.words)) {
        transcript.push(`(does it: ${suggestion.words})`, '')
        hasHelped = true
        continue
      }
      const line = lineFor(suggestion, after)?.replace('FILE', ageKey)
      if (line === undefined || (line === after && !hasHelped)) continue
      const places = suggestion.on.length > 0 ? suggestion.on : [here]
      hasHelped = true
      for (const place of places) {
        const { exit, text } = await type(line, place)
        if (!(await follow(suggestionsIn(text), line, place)) && exit !== 0) hasHelped = false
      }
    }
    return hasHelped
  }

  let isSolved = false
  try {
    if (first !== 'dcosctl status') await follow(suggestionsIn((await type(first)).text), first)
    for (let round = 0; round < mostRounds && !isSolved; round += 1) {
      useless = new Set(repairs)
      const status = await type('dcosctl status')
      const check = suggestionsIn(status.text).length === 0 ? await type('dcosctl check') : undefined
      isSolved = check?.exit === 0
      if (!isSolved) await follow(suggestionsIn((check ?? status).text), check ? 'dcosctl check' : 'dcosctl status')
    }
  } catch (error) {
    transcript.push(String(error))
  }
  return { isSolved, commands, transcript: transcript.join('\n') }
}

const isToWait = ({ text }: Printed): boolean => suggestionsIn(text).some(({ words }) => /^wait\b/.test(words))

/** What the person types: the only thing that they add is a reason. Undefined where there is nothing to type. */
function lineFor({ words, command }: Suggestion, after: string): string | undefined {
  if (command?.startsWith('--')) return `${after} ${withReason(command)}`
  if (command !== undefined) return withReason(command)
  return /\btry again\b/.test(words) ? after : undefined
}

const withReason = (command: string): string => command.replace(/--reason ('…'|…)/, "--reason 'called at night'")
