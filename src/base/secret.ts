// Wraps passwords, tokens and keys, so that they print as ***.
import { inspect } from 'node:util'

/** Strings, JSON and `console.log` show `***`. It has no enumerable property. */
export class Secret {
  readonly #value: string

  constructor(value: string) {
    this.#value = value
  }

  /** Call it as late as possible, and never for a message. */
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
