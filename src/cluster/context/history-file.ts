// Numbers over time, kept on this machine beside the runs of a cluster: a line of JSON each time.
import { mkdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { z } from 'zod'
import { ifThere } from '../../base/errors.ts'
import { readSmallFile } from '../../base/files/small-file.ts'
import { writeWhole } from '../../base/files/whole-file.ts'
import { runsFolder } from '../../engine/runs.ts'

export type Environment = Parameters<typeof runsFolder>[0]

export class HistoryFile<T extends { /** ISO 8601. */ readonly at: string }> {
  readonly #name: string
  readonly #format: z.ZodType<T>
  readonly #largest: number

  /** `largest`: bytes. */
  constructor(name: string, format: z.ZodType<T>, largest: number) {
    this.#name = name
    this.#format = format
    this.#largest = largest
  }

  /** Oldest first; none if nothing was ever recorded. Lines that can't be read are left out. */
  async read(environment: Environment, cluster: string): Promise<readonly T[]> {
    const lines = await this.#lines(this.#path(environment, cluster))
    return lines.flatMap(line => this.#parse(line)).toSorted((a, b) => a.at.localeCompare(b.at))
  }

  /** Drops the oldest lines once the file is full. @throws ZodError for what could not be read again */
  async record(environment: Environment, cluster: string, now: T): Promise<void> {
    const path = this.#path(environment, cluster)
    const lines = [...(await this.#lines(path)), JSON.stringify(this.#format.parse(now))]
    let size = lines.reduce((sum, line) => sum + Buffer.byteLength(line) + 1, 0)
    const first = lines.findIndex(line => {
      if (size <= this.#largest) return true
      size -= Buffer.byteLength(line) + 1
      return false
    })
    await mkdir(dirname(path), { recursive: true, mode: 0o700 })
    await writeWhole(path, `${lines.slice(first).join('\n')}\n`, 0o600)
  }

  #path(environment: Environment, cluster: string): string {
    return join(dirname(runsFolder(environment, cluster)), this.#name)
  }

  async #lines(path: string): Promise<readonly string[]> {
    const text = (await ifThere(readSmallFile(path, 2 * this.#largest))) ?? ''
    return text.split('\n').filter(line => line !== '')
  }

  #parse(line: string): readonly T[] {
    try {
      return [this.#format.parse(JSON.parse(line))]
    } catch {
      return []
    }
  }
}
