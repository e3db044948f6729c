// Finds Unicode spaces that look like normal ones, as they get pasted from web pages and chats.

const oddSpace = /[\u00a0\u2000-\u200b\u202f\u2060\u3000]/
const quotedOrComment = /"[^"]*"|'[^']*'|(?:^| )#.*/g

/** Finds such spaces in YAML or JSON that failed to parse. They are harmless in quotes and comments. */
function oddSpaces(text: string): readonly { readonly line: number; readonly says: string }[] {
  if (!oddSpace.test(text)) return []
  return text.split('\n').flatMap((line, index) => {
    const found = oddSpace.exec(line.replaceAll(quotedOrComment, part => ' '.repeat(part.length)))
    if (!found) return []
    const place = line[found.index - 1] === ':' ? 'after the colon' : `in column ${found.index + 1}`
    const [kind, cure] = /[\u200b\u2060]/.test(found[0])
      ? ['zero-width', 'delete it']
      : [/[\u00a0\u2007\u202f]/.test(found[0]) ? 'no-break' : 'typographic', 'type a normal space']
    return [
      { line: index + 1, says: `there is a ${kind} space ${place} (invisible, from a web page or chat); ${cure}` },
    ]
  })
}

/** Reports Unicode spaces, and drops the parser's misleading errors for the same line and the next. */
export function withUnicodeSpaceErrors<T extends { readonly line: number }>(
  text: string,
  mistakes: readonly T[],
): readonly (T | ReturnType<typeof oddSpaces>[number])[] {
  const odd = oddSpaces(text)
  const confused = new Set(odd.flatMap(({ line }) => [line, line + 1]))
  return [...odd, ...mistakes.filter(({ line }) => !confused.has(line))]
}
