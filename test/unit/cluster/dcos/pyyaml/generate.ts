// Generates config.yaml files in all the styles in which people and programs write them, some with a slip of the hand.
import fc from '../../../../utils/fast-check.ts'

const words =
  String.raw`static 10.0.0.11 http://10.0.0.2:8080/a#b 02:00:00:00:00:00 70:B3:D5:00:00:00 12:30:45 1:60 0089 0o17 010 0 -0
  +12 1_000 0x1F 0b101 12345678901234567890 1e3 1.0e3 y n Y yes No on OFF tRue true None 44.128.0.0/20 fd01:b::/64 a,b a?b -x
  :x ?x it's a"b C:\temp München 東京 2020-1-1 1.2.3 +.5 --- $HOME a&b a*b a|b 100% a=b <a>`.split(/\s+/)
/** The installer takes these only inside a list or a map, if at all. */
const innerWords = ['1.10', '-1.5e+3', '.5', '1:30.5', '~', 'null', '']
const texts = [
  ...words,
  'two words',
  ' padded ',
  'a: b # c',
  '',
  '{\n  "auths": {"a": 1.0}\n}',
  '["10.0.0.1",\n"10.0.0.2"]',
  '#!/bin/sh\n\nset -e\n\tip addr | \\\n  grep inet \n',
]
const keys = [
  'master_list',
  's3_prefix',
  'resolvers',
  'name',
  'y',
  'on',
  '80',
  'a b',
  '"quoted"',
  "'it''s'",
  '__proto__',
]
const slips = [...' \t\n\n:-#\'"[]{},&*!|>?%\\\u00a0\r', ': ', '- ', '\n---\n', '\n...\n', '2020-01-01', '<<: ', '']

class Writer {
  readonly #choices: Iterator<number>
  readonly #anchors: { name: string; isMap: boolean }[] = []
  #names = 0

  constructor(choices: Iterator<number>) {
    this.#choices = choices
  }

  below = (count: number): number => this.#choices.next().value % count
  oneIn = (count: number): boolean => this.below(count) === 0
  pick = <T>(all: readonly T[]): T => all[this.below(all.length)] as T
  some = <T>(most: number, make: () => T): T[] => Array.from({ length: 1 + this.below(most) }, make)
  comment = (): string => (this.oneIn(6) ? this.pick([' # it\'s "so": [', '  #', ' ']) : '')

  quoted(pad: string): string {
    const [text, margin] = [this.pick(texts), this.pick(['', pad])]
    if (this.oneIn(2)) return `'${text.replaceAll("'", "''").replaceAll('\n', `\n${margin}`)}'`
    const extra = this.pick(['', '', '\\x41\\u00e9\\/', `\\\n${margin}\\ `, ` \n\n${margin}`])
    return `${JSON.stringify(text).slice(0, -1)}${extra}"`
  }

  flow(pad: string, depth: number): string {
    const gap = () => this.pick(['', ' ', ' ', '\n', `\n${pad}`, ' # note\n'])
    const value = (): string => {
      if (depth < 3 && this.oneIn(5)) return this.flow(pad, depth + 1)
      return this.oneIn(2)
        ? this.quoted(pad)
        : this.pick([...words, ...innerWords].filter(word => /^[^:?]((?!\?|--).)*$/.test(word)))
    }
    const isMap = this.oneIn(2)
    const entry = () => (isMap || this.oneIn(12) ? `${this.pick(keys)}: ${value()}` : value())
    const entries = this.oneIn(10) ? '' : this.some(3, entry).join(`,${gap()}`) + this.pick(['', '', ','])
    return `${isMap ? '{' : '['}${gap()}${entries}${gap()}${isMap ? '}' : ']'}`
  }

  block(pad: string): string {
    const header = this.pick(['|', '>']) + this.pick(['', '-', '+', '2', '-2'])
    const lines = this.some(3, () => this.pick(texts).trimStart()).join(this.pick(['\n', '\n\n']))
    return `${header}${this.comment()}\n${lines.replaceAll(/^(?=.)/gm, `${pad}  `)}${this.pick(['', '\n'])}`
  }

  /** Returns what follows a colon or a dash whose line is indented by `pad`. */
  value(pad: string, depth: number, isItem = false): string {
    if (this.#anchors.length > 0 && this.oneIn(10)) return ` *${this.pick(this.#anchors).name}`
    const kind = this.below(depth < 3 ? 10 : 7)
    const name = this.oneIn(6) ? `a-${this.#names++}` : undefined
    const inner = pad + this.pick([' ', '  ', '    '])
    const text = (): string => {
      if (kind < 2) return ` ${this.pick(depth > 1 ? [...words, ...innerWords] : words)}${this.comment()}`
      if (kind === 2)
        return this.pick([` one\n${inner}two\n\n${inner}- three`, `\n${inner}below`, ' !!str 1.10', ' !!int "7"'])
      if (kind < 5) return ` ${this.quoted(inner)}${this.pick(['', '', '# tight', ' # loose'])}`
      if (kind === 5) return ` ${this.flow(inner, depth)}${this.comment()}`
      if (kind === 6) return ` ${this.block(pad)}`
      if (kind === 7) {
        const margin = isItem ? inner : this.pick([pad, inner])
        return this.some(3, () => `\n${margin}-${this.value(margin, depth + 1, true)}`).join('')
      }
      if (isItem && !name) return ` ${this.map(`${pad}  `, depth).trimStart()}`
      return `${this.comment()}\n${this.map(inner, depth)}`
    }
    const written = text()
    if (name) this.#anchors.push({ name, isMap: kind > 7 })
    return name ? ` &${name}${written}` : written
  }

  map(pad: string, depth: number): string {
    const entry = () => {
      const maps = this.#anchors.filter(({ isMap }) => isMap).map(({ name }) => `*${name}`)
      if (depth > 0 && maps.length > 0 && this.oneIn(3)) return `${pad}<<: ${this.oneIn(2) ? maps[0] : `[${maps}]`}`
      const key = this.pick(keys)
      const head = this.oneIn(15) ? `? ${key}\n${pad}:` : `${key}${this.pick([':', ':', ' :'])}`
      return `${pad}${head}${this.value(pad, depth + 1)}`
    }
    return this.some(depth === 0 ? 8 : 3, entry).join(this.pick(['\n', '\n', '\n\n', '\n# note\n']))
  }

  file(): string {
    const head = this.pick(['', '', '---\n', '\uFEFF', '# DC/OS\n--- # prod\n', '%YAML 1.1\n---\n'])
    let text = head + this.map(this.pick(['', '', '', ' ']), 0) + this.pick(['\n', '\n', '', '\n...\n'])
    if (this.oneIn(3)) {
      const at = this.below(text.length)
      text = text.slice(0, at) + this.pick(slips) + text.slice(at + this.below(2))
    }
    return text.replaceAll('\n', this.pick(['\n', '\n', '\n', '\r\n', '\r']))
  }
}

export async function generateConfigFiles(count: number): Promise<readonly string[]> {
  const choicesOfFiles = await fc.sample(fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity }), { numRuns: count })
  return choicesOfFiles.map(choices => new Writer(choices).file())
}
