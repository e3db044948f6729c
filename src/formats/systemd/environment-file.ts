// Reads the file of a unit's `EnvironmentFile=` as systemd does (src/basic/env-file.c; fileio.c in 219).

const comment = String.raw`[#;](?:\\.|[^\\\r\n])*`
const unquoted = String.raw`(?:\\.|[^\\\r\n])*`

/** From this version on, backslashes in quotes work as in a shell. Before, they escape any character. */
const shellQuotingSince = 241

/**
 * Returns the assignments in their order. Like systemd, it ignores other lines, such as `export A=1`, and reads a quote
 * that is never closed to the end of the file.
 */
export function parseEnvironmentFile(text: string, systemdVersion: number): readonly (readonly [string, string])[] {
  const isLikeShell = systemdVersion >= shellQuotingSince
  const quotedPattern = String.raw`'${isLikeShell ? "[^']*" : String.raw`(?:\\.|[^\\'])*`}'?|"(?:\\.|[^\\"])*"?`
  const entry = String.raw`${comment}|(\S[^=\r\n]*)(?:=[ \t]*((?:(?:${quotedPattern})[ \t]*)*)(${unquoted}))?`
  return [...text.matchAll(new RegExp(entry, 'gs'))].flatMap(([, key = '', quotedText, unquotedText = '']) => {
    const name = key.trimEnd()
    if (quotedText === undefined || !/^[A-Za-z_]\w*$/.test(name)) return []
    const parts = (quotedText.match(new RegExp(quotedPattern, 'gs')) ?? []).map(part => unquote(part, isLikeShell))
    // Spaces at the end are dropped, back to the last backslash and what it escapes.
    const escapedEnd = [...unquotedText.matchAll(/\\./gs)].at(-1)?.index ?? -2
    const tail = unquotedText.slice(0, Math.max(unquotedText.trimEnd().length, escapedEnd + 2))
    return [[name, parts.join('') + removeBackslashes(tail)] as const]
  })
}

const removeBackslashes = (text: string): string => text.replace(/\\\n|\\(.)/gs, '$1')

function unquote(part: string, isLikeShell: boolean): string {
  const isEscaped = isLikeShell && part.startsWith("'") ? false : part.replace(/\\./gs, '__').endsWith('_')
  const isClosed = part.length > 1 && part.at(-1) === part[0] && !isEscaped
  const content = part.slice(1, isClosed ? -1 : undefined)
  if (!isLikeShell) return removeBackslashes(content)
  return part.startsWith("'") ? content : content.replace(/\\\n|\\(["\\`$])/g, '$1')
}
