// The JSON that webhooks receive. Chat services show only `text`.
import { codeBefore } from '../../base/errors.ts'
import { type Begun, type Ended, type Moment, momentOf, secondsOf } from './night.ts'

export function messageOf(night: Begun | Ended) {
  const { cluster, host, started } = night
  const about = { cluster, host, started }
  const event = momentOf(night)
  if (!('code' in night))
    return { format: 1, event, text: `The backup of ${cluster.name} has started on ${host}.`, ...about }
  const { ended, exit, code, what, state, next, newest } = night
  return {
    format: 1,
    event,
    text: forChat(textOf(night, event)),
    ...about,
    ended,
    seconds: secondsOf(night),
    exit,
    code,
    was: codeBefore(code),
    what,
    state,
    next,
    /** Null if there is none; missing in the JSON if that is unknown. */
    newestGood: newest,
  }
}

export const testMessage = (about: Begun) => ({
  format: 1,
  event: 'test',
  text: `This is a test from dcosctl on ${about.host}. You will be notified here about backups of ${about.cluster.name}.`,
  ...about,
})

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' }

/**
 * The text may include output from a node. Unescaped, it could form links that hide their target, or notify everyone in
 * the channel (docs.slack.dev "Formatting message text", Markdown).
 */
const forChat = (text: string): string =>
  text
    .replaceAll(/[&<>]/g, character => entities[character] ?? character)
    .replaceAll('](', '] (')
    .replaceAll(/@(?=(all|channel|everyone|here)\b)/gi, '@ ')

function textOf({ cluster, host, what, state, code, exit }: Ended, event: Moment): string {
  switch (event) {
    case 'start':
    case 'success':
      return what
    case 'skipped':
      return `The backup of ${cluster.name} was skipped on ${host}: ${what}`
    case 'failure':
      return `The backup of ${cluster.name} ${code === 'CHECK_FAILED' ? 'is incomplete' : 'failed'} on ${host}: ${what}${state ? ` ${state}` : ''} (${code}, exit ${exit})`
  }
}
