// Finds the files of an Include pattern, as glob(3) does. Node's own glob also expands `{a,b}`, `**` and `+(a)`.
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'

/** Returns the existing paths that match an absolute pattern, in byte order. */
export async function globPaths(pattern: string): Promise<readonly string[]> {
  let foundPaths = ['']
  for (const segment of pattern.split('/').slice(1)) {
    const matches = foundPaths.map(async folder => (await findNames(folder, segment)).map(name => `${folder}/${name}`))
    foundPaths = (await Promise.all(matches)).flat()
  }
  return foundPaths.filter(path => existsSync(path)).sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
}

async function findNames(folder: string, globSegment: string): Promise<readonly string[]> {
  if (!/[*?[\\]/.test(globSegment)) return [globSegment]
  const segmentRegex = new RegExp(`^${globSegment.replaceAll(/\[(!?)(.[^\]]*)\]|\\?./gs, toExpression)}$`, 's')
  const entryNames = await readdir(`${folder}/`).catch(() => [])
  return entryNames.filter(name => segmentRegex.test(name) && (!name.startsWith('.') || globSegment.startsWith('.')))
}

function toExpression(globToken: string, bracketNegation: string | undefined, bracketBody: string | undefined): string {
  if (bracketBody !== undefined)
    return `[${bracketNegation ? '^' : ''}${bracketBody.replaceAll(/(.)(?:-(.))?/gs, toCharacterRange)}]`
  if (globToken === '*') return '.*'
  return globToken === '?' ? '.' : RegExp.escape(globToken.slice(-1))
}

/** A range that runs backwards matches nothing, while a regular expression refuses it. */
const toCharacterRange = (_: string, first: string, last = first): string =>
  first <= last ? `${RegExp.escape(first)}-${RegExp.escape(last)}` : ''
