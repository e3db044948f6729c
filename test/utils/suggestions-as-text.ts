// Lets matchers read a suggestion as the string that JSON shows for it, so that tests can spell it out. Without this,
// `.not.toContain('…')` would pass for any suggestion.
import { chai, expect } from 'vitest'

// By name, because each test file loads the class anew.
const isValue = (value: unknown): value is { toJSON?(): string } =>
  typeof value === 'object' && ['CommandSuggestion', 'ShellCommand'].includes(value?.constructor?.name ?? '')
const toText = (value: unknown) => (isValue(value) ? (value.toJSON?.() ?? String(value)) : value)
const toTexts = (value: unknown) => (Array.isArray(value) && value.some(isValue) ? value.map(toText) : toText(value))

function install(): void {
  expect.addEqualityTesters([
    (a, b) =>
      [a, b].some(isValue) && [a, b].some(each => typeof each === 'string') ? toText(a) === toText(b) : undefined,
  ])
  for (const matcher of [expect.stringContaining(''), expect.stringMatching('')]) {
    const prototype = Object.getPrototypeOf(matcher)
    const match = prototype.asymmetricMatch
    prototype.asymmetricMatch = function (value: unknown) {
      return match.call(this, toText(value))
    }
  }
  for (const name of ['toBe', 'toContain', 'toMatch'])
    chai.Assertion.overwriteMethod(
      name,
      (original: (expected: unknown) => unknown) =>
        function (this: object, expected: unknown) {
          const actual = chai.util.flag(this, 'object')
          chai.util.flag(this, 'object', name === 'toBe' ? toText(actual) : toTexts(actual))
          return original.call(this, toText(expected))
        },
    )
}

// Files may share a process.
const isInstalled = Symbol.for('suggestions as text')
if (!(isInstalled in globalThis)) install()
Object.assign(globalThis, { [isInstalled]: true })
