// Wraps passwords, tokens and keys, so that they print as ***.
import { inspect } from 'node:util'

/** A value that prints as `***` in strings, JSON and `console.log`. It has no enumerable property. */
export class Secret {
  readonly #value: string

  constructor(secretText: string) {
    this.#value = secretText
  }

  /** Returns the real value. Call this as late as possible, and never to build a message. */
  reveal(): string {
    return this.#value
  }

  toString(): string {
    return '***'
  }

  toJSON(): string {
    return '***'
  }

  [inspect.custom](): string {
    return '***'
  }
}
