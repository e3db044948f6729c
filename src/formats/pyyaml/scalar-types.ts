// Gives an unquoted scalar its type, by PyYAML's variant of YAML 1.1: `y`, `1e3`, `089` and `02:00` are text there.

/** Stands for a date, of which callers only need to know that it is one. */
export const yamlDate = Symbol('date')

/** Integers are bigints, and numbers are floats. */
export type YamlScalar = string | boolean | null | bigint | number | typeof yamlDate

const inAnyCase = (...words: readonly string[]): ReadonlySet<string> =>
  new Set(words.flatMap(word => [word, word.toUpperCase(), word.charAt(0).toUpperCase() + word.slice(1)]))

const [nullWords, trueWords, falseWords] = [
  inAnyCase('', '~', 'null'),
  inAnyCase('yes', 'true', 'on'),
  inAnyCase('no', 'false', 'off'),
]

const integer = /^[-+]?(?:0b_*[01][01_]*|0x_*[\da-fA-F][\da-fA-F_]*|0[0-7_]*|[1-9][\d_]*(?::[0-5]?\d)*)$/
const float = /^(?:(?:[-+]?\d[\d_]*\.[\d_]*|\.\d[\d_]*)(?:[eE][-+]\d+)?|[-+]?\d[\d_]*(?::[0-5]?\d)+\.[\d_]*)$/
const date =
  /^\d{4}-(?:\d\d-\d\d|\d\d?-\d\d?(?:[Tt]|[ \t]+)\d\d?:\d\d:\d\d(?:\.\d*)?(?:[ \t]*(?:Z|[-+]\d\d?(?::\d\d)?))?)$/

export function resolvePlainScalar(scalarText: string): YamlScalar {
  if (nullWords.has(scalarText)) return null
  if (trueWords.has(scalarText) || falseWords.has(scalarText)) return trueWords.has(scalarText)
  const sign = scalarText.startsWith('-') ? -1 : 1
  // Colons separate the digits of base 60.
  const splitBase60Digits = () => scalarText.replaceAll(/^[-+]|_/g, '').split(':')
  if (integer.test(scalarText)) {
    const [firstPart = '', ...rest] = splitBase60Digits()
    return (
      BigInt(sign) * rest.reduce((sum, digit) => sum * 60n + BigInt(digit), BigInt(firstPart.replace(/^0(?=\d)/, '0o')))
    )
  }
  if (float.test(scalarText)) return sign * splitBase60Digits().reduce((sum, digit) => sum * 60 + Number(digit), 0)
  if (/^[-+]?\.(?:inf|Inf|INF)$/.test(scalarText)) return sign * Number.POSITIVE_INFINITY
  if (/^\.(?:nan|NaN|NAN)$/.test(scalarText)) return Number.NaN
  return date.test(scalarText) ? yamlDate : scalarText
}
