// Removes line breaks from text.

/**
 * Replaces line breaks and the whitespace around them. A regex that looks for whitespace on both sides of the break
 * would take minutes on a megabyte of spaces.
 */
export const joinLines = (text: string, separator: string): string =>
  text.replaceAll(/\s+/g, whitespaceRun => (/[\r\n]/.test(whitespaceRun) ? separator : whitespaceRun))

/** Replaces line breaks with spaces, so that untrusted text such as a cluster name can't fake a line of our output. */
export const withoutLineBreaks = (text: string): string => joinLines(text, ' ')
