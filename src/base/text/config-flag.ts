// Repeats the operator's `--config` in suggested commands. Without it they would fail, or act on another cluster.

let given: { readonly flag: string; readonly topics: ReadonlySet<string> } | undefined

/** @param topics the first words of all commands */
export async function setConfigFlagForHints(path: string | undefined, topics: readonly string[]): Promise<void> {
  given = undefined
  if (!path) return
  // Every start loads this file, and few have the flag.
  const { shellQuoteIfNeeded } = await import('./shell-quote.ts')
  given = { flag: `--config ${shellQuoteIfNeeded(path)}`, topics: new Set(topics) }
}

/** A suggested command follows two spaces or `&&`. It ends with its line, at two spaces, or at an operator of the shell. */
const commandPattern = /(?<= {2}|&& )dcosctl ([a-z]+)(?: (?!--(?:\s|$))(?:'[^'\n]*'|\\'|[^\s'\\;|&>#()])+)*/g

export const addConfigFlagToHints = (text: string): string =>
  given === undefined
    ? text
    : text.replaceAll(commandPattern, (command, topic: string) => {
        // For `init`, the flag names the file to write.
        if (!given?.topics.has(topic) || topic === 'init' || / --(config|help)\b/.test(command)) return command
        const end = command.search(/[.,]?$/)
        return `${command.slice(0, end)} ${given.flag}${command.slice(end)}`
      })
