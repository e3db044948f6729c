// Turns output of nodes and servers into one harmless line.
import { stripVTControlCharacters } from 'node:util'

/** What could move the cursor, ring the bell or reverse text, or is invisible. */
const unprintable = /[\p{Cc}\p{Cf}\u2028\u2029]+/gu

/** Removes escape sequences. Other control characters and line breaks become a space. */
export const oneLine = (text: string): string => stripVTControlCharacters(text).replace(unprintable, ' ').trim()

/** As at the start of a sentence. */
export const capitalized = (text: string): string => text.replace(/^./, first => first.toUpperCase())
