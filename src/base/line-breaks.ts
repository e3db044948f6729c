// Keeps text in its line.

/** `\s*\n\s*` would do the same, and take minutes for a megabyte of blanks. */
export const joinLines = (text: string, between: string): string =>
  text.replaceAll(/\s+/g, blanks => (/[\r\n]/.test(blanks) ? between : blanks))

/** What others say, such as the name of a cluster, must not begin a line that looks like ours. */
export const withoutLineBreaks = (text: string): string => joinLines(text, ' ')
