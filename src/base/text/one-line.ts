// Turns output of nodes and servers into one harmless line.
import { stripVTControlCharacters } from 'node:util'

/** Matches characters that are invisible, move the cursor, ring the bell or reverse text. */
const unprintable = /[\p{Cc}\p{Cf}\u2028\u2029]+/gu

/** Removes escape sequences. Other control characters and line breaks become a space. */
export const toPrintableLine = (text: string): string => stripVTControlCharacters(text).replace(unprintable, ' ').trim()

/** Converts the first character to upper case. */
export const capitalize = (text: string): string => text.replace(/^./, firstCharacter => firstCharacter.toUpperCase())
