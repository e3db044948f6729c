// Which regular expressions and URIs Java accepts, since Marathon leaves both to it.

import { isIPv6 } from 'node:net'

/** Quoted parts, flags and escapes. */
const javaAtoms = /\\Q.*?(?:\\E|$)|\(\?[a-zU-]+\)|\\[pPxN]\{[^{}]{1,80}\}|\\./gs
const unknownEscape = /^\\[CEFIJKLMOTUYgijlmoqy]/

/** Returns something that JavaScript reads alike, and that has no bracket or brace. */
function translateAtom(atom: string): string {
  if (atom.length > 2 || atom === '\\Q') return '\\d'
  return '[]{'.includes(atom.charAt(1)) ? `\\x${atom.charCodeAt(1).toString(16)}` : atom
}

/**
 * True if Java accepts the pattern; in doubt, too. Unlike JavaScript, it has quoted parts, flags, atomic groups and
 * possessive quantifiers, repeats `^` and nothing, and refuses unknown escapes and a `{` that begins no count.
 */
export function isValidJavaRegex(pattern: string): boolean {
  if (pattern.match(javaAtoms)?.some(atom => unknownEscape.test(atom))) return false
  const jsPattern = pattern
    .replaceAll(javaAtoms, translateAtom)
    .replaceAll(/\(\?(>|[a-zU-]+:)/g, '(')
    .replaceAll(/([*+?}])\+/g, '$1')
    .replaceAll(/(?<=[$^])[*+?]|\{\d+(,\d*)?\}/g, '\\d$&')
    // A `]` at the beginning of a class is a member of it.
    .replaceAll(/\[(\^?)\]/g, '[$1\\d')
  try {
    new RegExp(jsPattern)
  } catch {
    return false
  }
  return !/\{(?!\d+(,\d*)?\})/.test(jsPattern.replaceAll(/\[[^\]]*\]/g, ''))
}

const neverInUri = /[\p{Z}\p{Cc}{}<>"|\\^`]|%(?![\da-fA-F]{2})/u
const bracketedHost = /^(?:[^@[\]]*@)?\[([\da-f:.]+)(?:%[\w.]+)?\](?::(\d*))?$/i

/** Unlike Node, Java allows leading zeros in an IPv4 address at the end. */
function isIpv6Authority(authority: string): boolean {
  const [, ipv6Address = '', port = ''] = bracketedHost.exec(authority) ?? []
  return isIPv6(ipv6Address.replaceAll(/(?<=\.)0+(?=\d)|(?<=:)0+(?=\d+\.)/g, '')) && Number(port) < 2 ** 31
}

/** True if java.net.URI accepts the text. */
export function isValidJavaUri(uri: string): boolean {
  const [beforeFragment = '', ...fragments] = uri.split('#')
  const [schemePrefix = '', scheme] = /^([^/?:]*):/.exec(beforeFragment) ?? []
  const afterScheme = beforeFragment.slice(schemePrefix.length)
  const [, authority, path = ''] = /^(?:\/\/([^/?]*))?([^?]*)/.exec(afterScheme) ?? []
  const isIpv6 = isIpv6Authority(authority ?? '')
  if (fragments.length > 1 || neverInUri.test(isIpv6 ? uri.replace(/%[\w.]+\]/, ']') : uri)) return false
  if (scheme !== undefined && !/^[a-z][a-z\d+.-]*$/i.test(scheme)) return false
  if (scheme !== undefined && !afterScheme.startsWith('/')) return afterScheme !== ''
  if (afterScheme === '//' && fragments.length === 0) return false
  return !/[[\]]/.test(isIpv6 ? path : (authority ?? '') + path)
}
