// The protocol between dcosctl and a script on a node. Marks with a random token separate the script's output from
// whatever the login prints.
import { shellQuote } from '../../base/text/shell-quote.ts'

/**
 * Runs on the node before the script, and keeps the script out of `ps`. It prints the ready marks, skips input up to
 * our header (such as a password that sudo did not need), reads the script by length and runs it in a new shell, so that
 * the exit mark follows its `exit`. It must contain no single quotes and no `!`, because the login shell, maybe csh or
 * fish, reads it first.
 *
 * It outlives the script until we close the channel: a sudo that logs output drops what it still holds when its command ends.
 *
 * If the header has the length of all input, it then waits for another script. Such a script gets pipes of its own, and
 * the exit mark on stderr follows only when they are closed. So nothing that it leaves behind, perhaps as another user,
 * can read the next script or answer for it.
 */
const bootstrapScript = [
  'ready() { printf "\\n%s ready\\n" "$1"; printf "\\n%s ready\\n" "$1" >&2; }',
  'run() { /bin/sh -c "script=\\$(head -c $2); eval \\"\\$script\\"" dcosctl; }',
  'end() { printf "\\n%s exit %d\\n" "$3" $?; }',
  'ready "$1"',
  'while :; do while IFS= read -r line || exit 97; do case $line in "$1 "*) break;; esac; done',
  'set -- $line',
  '[ "$3" = "$1" ] || ready "$3"',
  '[ $# = 4 ] || { run "$@"; end "$@"; end "$@" >&2; read -r line; exit; }',
  'head -c "$4" | { { run "$@" 2>&1 >&3 3>&-; end "$@" >&3; cat >/dev/null; } | cat >&2; } 3>&1 | cat',
  'end "$@" >&2; done',
].join('; ')

export type SudoMode = 'none' | 'without-password' | 'with-password'

const sudoPrompt = 'dcosctl-password:'

/**
 * Detects a wrong password by counting our prompts, because sudo's own error text is configurable (badpass_message,
 * insults).
 */
export const hasSudoPromptedTwice = (stderr: string): boolean => stderr.split(sudoPrompt).length > 2

/**
 * Builds the SSH command that starts the script runner on the node, with or without sudo. LC_ALL=C keeps sudo's errors
 * in English, so that we can recognize them.
 */
export function buildRemoteScriptRunnerCommand(markToken: string, sudoMode: SudoMode): string {
  const bootstrapCommand = `/bin/sh -c ${shellQuote(bootstrapScript)} dcosctl ${markToken}`
  switch (sudoMode) {
    case 'none':
      return `exec env LC_ALL=C ${bootstrapCommand}`
    case 'without-password':
      return `exec env LC_ALL=C sudo -n -- ${bootstrapCommand}`
    case 'with-password':
      // The `env` of older uutils would take sudo's -S for its own.
      return `exec env LC_ALL=C /bin/sh -c 'exec sudo -S "$@"' dcosctl -p ${sudoPrompt} -- ${bootstrapCommand}`
  }
}

/**
 * Builds the header and script that are sent once the node is ready. The script's own stdin follows them.
 * @param markToken is in the script's marks. A session's first script has the session's token, which `ps` shows
 * @param stdinBytes with it, the session outlives the script
 */
export function buildScriptPayload(
  sessionToken: string,
  script: string,
  scriptArgs: readonly string[],
  markToken = sessionToken,
  stdinBytes?: number,
): Buffer {
  const body = Buffer.from(`set -- ${scriptArgs.map(shellQuote).join(' ')}\n${script}\n`)
  const inputLength = stdinBytes === undefined ? [] : [body.length + stdinBytes]
  return Buffer.concat([Buffer.from(`${[sessionToken, body.length, markToken, ...inputLength].join(' ')}\n`), body])
}

/** Extracts the script's output from the bytes on the SSH channel. */
export interface ScriptOutputParser {
  /** Returns the bytes of this chunk that belong to the script's output. */
  extractOutput(channelChunk: Buffer): Buffer
  /** Returns the bytes held back as the possible start of a mark. Call this when the channel has ended. */
  rest(): Buffer
  /** Whether the start mark was seen. */
  readonly isReady: boolean
  /** The script's exit code, once the exit mark has been seen. */
  readonly exit: number | undefined
}

const nothing = Buffer.alloc(0)
/** The length of the exit mark: a newline, the token, " exit ", three digits and a newline. */
const exitMarkLength = (markToken: string): number => markToken.length + 11

/**
 * Creates a parser for stdout or stderr. Everything before the start mark is dropped.
 */
export function createScriptOutputParser(markToken: string, expectsExitMark: boolean): ScriptOutputParser {
  const readyMark = Buffer.from(`\n${markToken} ready\n`)
  const exitMarkPrefix = Buffer.from(`\n${markToken} exit `)
  let possibleMarkBytes: Buffer = nothing
  let hasSeenReadyMark = false
  let exitCode: number | undefined

  const takeUntilExitMark = (bytesAfterReadyMark: Buffer): Buffer => {
    if (!expectsExitMark) return bytesAfterReadyMark
    const exitMarkOffset = bytesAfterReadyMark.indexOf(exitMarkPrefix)
    if (exitMarkOffset >= 0) {
      const newlineOffset = bytesAfterReadyMark.indexOf(0x0a, exitMarkOffset + exitMarkPrefix.length)
      if (newlineOffset >= 0) {
        exitCode = Number(bytesAfterReadyMark.toString('latin1', exitMarkOffset + exitMarkPrefix.length, newlineOffset))
        return bytesAfterReadyMark.subarray(0, exitMarkOffset)
      }
      // A malicious node that knows the token could make us buffer without end.
      if (bytesAfterReadyMark.length - exitMarkOffset > exitMarkLength(markToken)) return bytesAfterReadyMark
      possibleMarkBytes = bytesAfterReadyMark.subarray(exitMarkOffset)
      return bytesAfterReadyMark.subarray(0, exitMarkOffset)
    }
    const possibleMarkOffset = possibleMark(bytesAfterReadyMark, exitMarkLength(markToken))
    possibleMarkBytes = bytesAfterReadyMark.subarray(possibleMarkOffset)
    return bytesAfterReadyMark.subarray(0, possibleMarkOffset)
  }

  return {
    extractOutput(channelChunk) {
      if (exitCode !== undefined) return nothing
      const heldAndNewBytes = possibleMarkBytes.length ? Buffer.concat([possibleMarkBytes, channelChunk]) : channelChunk
      possibleMarkBytes = nothing
      if (hasSeenReadyMark) return takeUntilExitMark(heldAndNewBytes)
      const readyMarkOffset = heldAndNewBytes.indexOf(readyMark)
      if (readyMarkOffset >= 0) {
        hasSeenReadyMark = true
        return takeUntilExitMark(heldAndNewBytes.subarray(readyMarkOffset + readyMark.length))
      }
      possibleMarkBytes = heldAndNewBytes.subarray(Math.max(0, heldAndNewBytes.length - readyMark.length + 1))
      return nothing
    },
    rest() {
      const heldOutput = hasSeenReadyMark && exitCode === undefined ? possibleMarkBytes : nothing
      possibleMarkBytes = nothing
      return heldOutput
    },
    get isReady() {
      return hasSeenReadyMark
    },
    get exit() {
      return exitCode
    },
  }
}

/** Returns the offset at which an incomplete mark could begin: the first newline near the end, or else the end. */
function possibleMark(bytes: Buffer, markLength: number): number {
  const searchStartOffset = Math.max(0, bytes.length - markLength)
  const newlineOffset = bytes.indexOf(0x0a, searchStartOffset)
  return newlineOffset < 0 ? bytes.length : newlineOffset
}
