// An operator who knows nothing of dcosctl, and does to the letter what its first advice says.
// The control host is this machine in a mount namespace, with its own /etc/cron.d and its own home for root.
import { execFile } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, inject } from 'vitest'
import { parse, parseDocument } from 'yaml'
import type { Ended } from '../../lab/command.ts'
import type { Lab } from '../../lab/lab.ts'
import { scratch } from '../../utils/scratch.ts'
import { rootOf } from '../../utils/unpacked.ts'
import { type Suggestion, suggestionsIn } from './suggestions.ts'

/** Simulated: like the real one, it drops the variables of the shell, and takes NAME=VALUE before the command. */
const sudo = '#!/bin/sh\nexec env -i PATH="$PATH" HOME="$HOME" SUDO_USER=root "$@"\n'

export class ObedientOperator {
  readonly home = scratch()
  /** The variables of the operator's shell. */
  readonly env: Record<string, string> = { AWS_EC2_METADATA_DISABLED: 'true' }
  /** What the operator puts in the place of a placeholder, such as NAME. */
  readonly knows: Record<string, string> = {}
  /** What there was to type in each advice that was followed. */
  readonly followed: string[]
  readonly #lab: Lab | undefined
  readonly #colleague: ObedientOperator | undefined

  constructor({ lab, colleague }: { readonly lab?: Lab; readonly colleague?: ObedientOperator } = {}) {
    this.#lab = lab
    this.#colleague = colleague
    this.followed = colleague?.followed ?? []
    this.write('bin/sudo', sudo, 0o755)
    this.write('passwd', readFileSync('/etc/passwd', 'utf8').replace(/^(root:.*:)[^:]*(:[^:]*)$/m, `$1${this.home}$2`))
    mkdirSync(join(this.home, 'cron.d'))
  }

  read = (name: string): string => readFileSync(join(this.home, name), 'utf8')

  write(name: string, text: string, mode = 0o600): string {
    const path = join(this.home, name)
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
    writeFileSync(path, text, { mode })
    return path
  }

  /** Changes a setting in the cluster file. */
  set(key: string, value: unknown): void {
    const file = parseDocument(this.read('dcosctl.yaml'))
    file.setIn(key.split('.'), file.createNode(value))
    this.write('dcosctl.yaml', String(file))
  }

  type(line: string): Promise<Ended> {
    const { home } = this
    const cron = rootOf('cron')
    const script = `set -e
${cron && `mount -t overlay -o lowerdir=/etc:${cron}/etc overlay /etc`}
mount --bind cron.d /etc/cron.d
mount --bind passwd /etc/passwd
${line}`
    const PATH = [join(home, 'bin'), dirname(inject('dcosctl')), dirname(process.execPath), '/usr/bin:/bin'].join(':')
    const options = { cwd: home, env: { PATH, HOME: home, ...this.env } }
    const args = ['--mount', 'sh', '-c', script]
    if (this.#lab) return this.#lab.exec(['unshare', ...args], options)
    return new Promise(ended =>
      execFile('unshare', args, options, (error, stdout, stderr) =>
        ended({ exit: error ? Number(error.code ?? -1) : 0, stdout, stderr }),
      ),
    )
  }

  /** Types a line that must work at once. */
  async succeed(line: string): Promise<string> {
    const { exit, stdout, stderr } = await this.type(line)
    expect(exit, `${line}\n${stdout}${stderr}`).toBe(0)
    return stdout
  }

  /** Types a line, and follows the first advice until it works. Returns what the refusals said. */
  async insist(line: string, triesLeft = 3): Promise<string> {
    const { exit, stdout, stderr } = await this.type(line)
    if (exit === 0) return ''
    // A schedule quotes the refusal of its trial, with an indent.
    const [, quoted] = /^ {4}(Try this:\n(?: {6}.*\n)+)/m.exec(stderr) ?? []
    const [advice] = suggestionsIn((quoted?.replaceAll(/^ {4}/gm, '') ?? stderr).split('\n'))
    if (!advice || triesLeft === 0) throw new Error(`a dead end: ${line}\n${stdout}${stderr}`)
    return stderr + (await this.insist(await this.#follow(advice, line), triesLeft - 1))
  }

  /** Runs the installed schedule's line as cron would. Cron would mail every word. */
  async night(): Promise<void> {
    const crontab = this.read('cron.d/dcosctl-t')
    const variables = crontab.match(/^\w+=.*/gm)?.join(' ')
    const command = /^0 4 \* \* \* root (.*)/m.exec(crontab)?.[1]
    expect(await this.type(`env -i ${variables} ${command}`)).toEqual({ exit: 0, stdout: '', stderr: '' })
  }

  /** Returns the line to type next. */
  async #follow({ words, command, on }: Suggestion, line: string): Promise<string> {
    if (command === undefined) throw new Error(`there is nothing to type: ${words}`)
    this.followed.push(command)
    const typed = Object.entries(this.knows).reduce((text, [place, value]) => text.replace(place, value), command)
    const [, section] = /in the cluster file, under (\S+)$/.exec(words) ?? []
    const [, fingerprint = '', ask] = /Compare (\S+) with the fingerprint that `(.*?)` prints there/.exec(words) ?? []
    if (words.endsWith('write it between `sudo` and `dcosctl backup schedule`'))
      return line.replace('sudo ', `sudo ${typed} `)
    if (section) for (const [key, value] of Object.entries(parse(typed))) this.set(`${section}.${key}`, value)
    else if (ask && words.endsWith('add to the list `signers` in the cluster file')) {
      expect(await this.#colleague?.succeed(ask)).toContain(fingerprint)
      this.set('signers', [...(parse(this.read('dcosctl.yaml')).signers ?? []), parse(typed)])
    } else if (on.length > 0 && words.includes('as root'))
      for (const node of on) {
        const name = this.#lab?.description.nodes.find(({ name, address }) => [name, address].includes(node))?.name
        expect(await this.#lab?.node(name ?? node).exec(typed)).toMatchObject({ exit: 0 })
      }
    else throw new Error(`the operator does not understand: ${words}:  ${command}`)
    return line
  }
}
