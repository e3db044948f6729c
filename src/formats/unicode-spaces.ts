// Finds Unicode spaces that look like normal ones, as they get pasted from web pages and chats.

const oddSpace = /[\u00a0\u2000-\u200b\u202f\u2060\u3000]/
const quotedOrComment = /"[^"]*"|'[^']*'|(?:^| )#.*/g

/** Finds such spaces in YAML or JSON that failed to parse. They are harmless in quotes and comments. */
function oddSpaces(yamlOrJsonText: string): readonly { readonly line: number; readonly message: string }[] {
  if (!oddSpace.test(yamlOrJsonText)) return []
  return yamlOrJsonText.split('\n').flatMap((rawLine, lineIndex) => {
    const spaceMatch = oddSpace.exec(rawLine.replaceAll(quotedOrComment, ignoredText => ' '.repeat(ignoredText.length)))
    if (!spaceMatch) return []
    const positionText = rawLine[spaceMatch.index - 1] === ':' ? 'after the colon' : `in column ${spaceMatch.index + 1}`
    const [spaceKindName, suggestion] = /[\u200b\u2060]/.test(spaceMatch[0])
      ? ['zero-width', 'delete it']
      : [/[\u00a0\u2007\u202f]/.test(spaceMatch[0]) ? 'no-break' : 'typographic', 'type a normal space']
    return [
      {
        line: lineIndex + 1,
        message: `there is a ${spaceKindName} space ${positionText} (invisible, from a web page or chat); ${suggestion}`,
      },
    ]
  })
}

/** Reports Unicode spaces, and drops the parser's misleading errors for the same line and the next. */
export function withUnicodeSpaceErrors<T extends { readonly line: number }>(
  yamlOrJsonText: string,
  parseErrors: readonly T[],
): readonly (T | ReturnType<typeof oddSpaces>[number])[] {
  const unicodeSpaceErrors = oddSpaces(yamlOrJsonText)
  const suppressedLineNumbers = new Set(unicodeSpaceErrors.flatMap(({ line }) => [line, line + 1]))
  return [...unicodeSpaceErrors, ...parseErrors.filter(({ line }) => !suppressedLineNumbers.has(line))]
}
