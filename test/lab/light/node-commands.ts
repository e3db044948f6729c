// What a light node's systemctl, systemd-run, journalctl and hostname answer: the options that dcosctl and the lab use.
import { readFileSync } from 'node:fs'
import { createServer, type Server, type Socket } from 'node:net'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { unlessMissing } from './in-node.ts'
import type { SimulatedSystemd } from './systemd.ts'
import { unitText } from './unit-file.ts'

interface Answer {
  readonly exit: number
  readonly text: string
  readonly onStderr?: boolean
}

const said = (text = '', exit = 0): Answer => ({ exit, text })
const refused = (text: string): Answer => ({ exit: 1, text: `${text}\n`, onStderr: true })

export interface Names {
  readonly name: string
  readonly address: string
}

type Program = (args: readonly string[], isRoot: boolean) => Promise<Answer> | Answer

/** Serves `node-client.sh` at a free port of the node's address. `isZookeeperDownError` runs before anybody is told that a unit does not run. */
export function answerCommands(
  systemd: SimulatedSystemd,
  names: Names,
  isDown: () => void = () => undefined,
): Promise<Server> {
  const programs: Readonly<Record<string, Program>> = {
    systemctl: (args, isRoot) => systemctl(systemd, args, isRoot),
    'systemd-run': (args, isRoot) => systemdRun(systemd, args, isRoot),
    journalctl: args => journalctl(systemd, args),
    hostname: ([option]) => said(`${option === '-I' || option === '-i' ? names.address : names.name}\n`),
  }
  const server = createServer(socket => {
    // A client that was killed does not wait for its answer.
    socket.on('error', () => undefined)
    onCommand(socket, async (program, user, args) => {
      const answer = await answerOf(programs[program], args, user === '0')
      if (args.includes('stop') || /ActiveState=(inactive|failed)/.test(answer.text)) isDown()
      socket.end(`${answer.exit} ${answer.onStderr ? 2 : 1}\n${answer.text}`)
    })
  })
  const { promise, resolve, reject } = Promise.withResolvers<Server>()
  server.once('error', reject)
  server.listen(0, names.address, () => resolve(server))
  return promise
}

async function answerOf(program: Program | undefined, args: readonly string[], isRoot: boolean): Promise<Answer> {
  try {
    return (await program?.(args, isRoot)) ?? refused('There is no such program in this lab.')
  } catch (error) {
    return refused(`simulated by the dcosctl lab: ${error instanceof Error ? error.message : error}`)
  }
}

/** Program, user id and number of arguments come first, each ended by a NUL like the arguments. */
function onCommand(socket: Socket, take: (program: string, user: string, args: readonly string[]) => void): void {
  let text = ''
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    text += chunk
    const [program = '', user = '', count, ...args] = text.split('\0')
    // What stands behind the last NUL is empty once all has arrived.
    if (count === undefined || args.length !== Number(count) + 1) return
    socket.removeAllListeners('data')
    take(program, user, args.slice(0, -1))
  })
}

/** It imitates nothing that the systemd of CentOS 7 lacks, but for InvocationID. */
const managerProperties = { Version: '219' }

const withType = (name: string) => (/\.(service|timer|target)$/.test(name) ? name : `${name}.service`)

async function systemctl(systemd: SimulatedSystemd, args: readonly string[], isRoot: boolean): Promise<Answer> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      property: { type: 'string', short: 'p', multiple: true, default: [] },
      quiet: { type: 'boolean', short: 'q' },
      // Here a stop never spreads to other units.
      'job-mode': { type: 'string' },
      'no-block': { type: 'boolean' },
      'no-pager': { type: 'boolean' },
    },
  })
  const [verb, ...names] = positionals
  const units = names.map(withType)
  const [one = ''] = units
  switch (verb) {
    case 'show': {
      const wanted = values.property.flatMap(names => names.split(','))
      const show = (unit: string) =>
        Object.entries(unit === '' ? managerProperties : systemd.properties(unit))
          .filter(([key]) => wanted.length === 0 || wanted.includes(key))
          .map(([key, value]) => `${key}=${value}\n`)
          .join('')
      return said((units.length === 0 ? [''] : units).map(show).join('\n'))
    }
    case 'is-active': {
      const states = units.map(unit => systemd.properties(unit).ActiveState ?? '')
      return said(values.quiet ? '' : `${states.join('\n')}\n`, states.includes('active') ? 0 : 3)
    }
    case 'is-system-running':
      return said('running\n')
    case 'cat': {
      const text = unitText(systemd.place.root, one)
      return text === undefined ? refused(`No files found for ${one}.`) : said(text)
    }
    case undefined:
    case 'status':
    case 'list-units': {
      const shown = systemd.units.filter(({ name }) => units.length === 0 || units.includes(name))
      return said(shown.map(({ name, active, sub }) => `${name.padEnd(40)} ${active} (${sub})\n`).join(''))
    }
    case 'daemon-reload':
      return said() // Files are read at each start.
  }
  if (!isRoot) return refused(`Failed to ${verb} ${one}: Interactive authentication required.`)
  const each = async (work: (unit: string) => Promise<string | undefined>) => {
    const all = Promise.all(units.map(work))
    const failures = values['no-block'] ? [] : (await all).filter(failure => failure !== undefined)
    return failures.length === 0 ? said() : refused(failures.join('\n'))
  }
  switch (verb) {
    case 'start':
      return each(unit => systemd.start(unit))
    case 'stop':
      return each(unit => systemd.stop(unit).then(() => undefined))
    case 'restart':
      return each(async unit => {
        await systemd.stop(unit)
        return systemd.start(unit)
      })
    case 'reset-failed':
      systemd.resetFailed(one)
      return said()
    default:
      return refused(`The simulated systemctl does not know '${verb}'.`)
  }
}

async function systemdRun(systemd: SimulatedSystemd, args: readonly string[], isRoot: boolean): Promise<Answer> {
  const at = args.findIndex(word => !word.startsWith('-'))
  const argv = at === -1 ? [] : args.slice(at)
  const { values } = parseArgs({
    args: at === -1 ? [...args] : args.slice(0, at),
    options: {
      unit: { type: 'string' },
      uid: { type: 'string' },
      'on-active': { type: 'string' },
      'remain-after-exit': { type: 'boolean', default: false },
      'timer-property': { type: 'string' },
      description: { type: 'string' },
      quiet: { type: 'boolean' },
    },
  })
  if (!isRoot) return refused('Failed to start transient service unit: Interactive authentication required.')
  if (argv.length === 0) return refused('Command line to execute required.')
  const delay = values['on-active']
  if (delay !== undefined && !/^\d+s?$/.test(delay)) return refused(`Failed to parse timer value: ${delay}`)
  const name = withType(values.unit ?? `run-${process.hrtime.bigint()}`)
  const service = {
    requires: [],
    before: [],
    after: [],
    environment: {},
    environmentFiles: [],
    oneshot: false,
    remains: values['remain-after-exit'],
    main: { argv, user: values.uid },
  }
  const failure = await systemd.runTransient(
    name,
    service,
    delay === undefined ? undefined : Number.parseInt(delay, 10),
  )
  if (failure !== undefined) return refused(failure)
  return { ...said(values.quiet ? '' : `Running as unit: ${name}\n`), onStderr: true }
}

/** With times, it prints only systemd's own messages, and without them only the units' output. */
function journalctl(systemd: SimulatedSystemd, args: readonly string[]): Answer {
  const { place, units } = systemd
  const { values } = parseArgs({
    args: [...args],
    options: {
      unit: { type: 'string', short: 'u' },
      lines: { type: 'string', short: 'n' },
      boot: { type: 'boolean', short: 'b' },
      output: { type: 'string' },
      reverse: { type: 'boolean' },
      quiet: { type: 'boolean' },
      'no-pager': { type: 'boolean' },
    },
  })
  const wanted = values.unit === undefined ? units.map(({ name }) => name) : [withType(values.unit)]
  if (values.output !== undefined) {
    if (values.output !== 'short-monotonic') return refused(`Unknown output format "${values.output}".`)
    const messages = wanted.flatMap(name => systemd.listMessages(name)).map(message => `${message}\n`)
    return said((values.reverse ? messages.toReversed() : messages).join(''))
  }
  const text = wanted.map(name => unlessMissing(() => readFileSync(join(place.logs, `${name}.log`), 'utf8')) ?? '')
  const lines = text.join('').split('\n')
  return said(lines.slice(values.lines === undefined ? 0 : -Number(values.lines) - 1).join('\n'))
}
