// The few files of /proc that scripts on a node read, as plain files: a light node can't mount the real ones.
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { listRunningProcesses } from './processes.ts'

const ofNetwork = ['net/tcp', 'net/tcp6']

/** What is the same for all nodes and changes with time; the boot id does not. */
export function writeMachine(roots: readonly string[]): void {
  for (const name of ['uptime', 'meminfo', 'sys/kernel/random/boot_id']) {
    const text = readFileSync(`/proc/${name}`, 'utf8')
    for (const root of roots) write(root, name, text)
  }
}

/** The node's connections: all nodes share one network, and are told apart by their addresses. */
export function writeConnections(root: string, address: string): void {
  const own = hex(address)
  for (const name of ofNetwork) {
    const [head = '', ...lines] = readFileSync(`/proc/${name}`, 'utf8').split('\n')
    const ofNode = lines.filter(line => line.split(':')[1]?.endsWith(own))
    write(root, name, [head, ...ofNode, ''].join('\n'))
  }
}

/** Forgets shells (node-shell.sh) and servers that have ended, so that a later process of the same number is not taken for them. */
export function forgetEnded(roots: readonly string[]): void {
  const running = new Set(listRunningProcesses().map(({ pid }) => String(pid)))
  for (const root of roots)
    for (const name of readdirSync(join(root, 'proc')))
      if (/^\d+$/.test(name) && !running.has(name)) rmSync(join(root, 'proc', name), { recursive: true, force: true })
}

/** As the kernel shows an address: four bytes, the last one first. */
const hex = (address: string): string =>
  address
    .split('.')
    .reverse()
    .map(part => Number(part).toString(16).padStart(2, '0').toUpperCase())
    .join('')

/** Whole or not at all: somebody may be reading. */
function write(root: string, name: string, text: string): void {
  const file = join(root, 'proc', name)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(`${file}.new`, text)
  renameSync(`${file}.new`, file)
}
