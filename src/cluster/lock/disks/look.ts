// Reads or changes the lock files on all masters' disks at once.
import { because } from '../../../base/errors.ts'
import { StrangeAnswer } from '../../../clients/ssh/errors.ts'
import { outputOf } from '../../../clients/ssh/output-of.ts'
import { nodeBase } from '../../../clients/ssh/step-name.ts'
import type { NodeName } from '../../../plan/types.ts'
import { masterNames, type World } from '../../context/world.ts'
import { type DiskClaimNode, readDiskClaim } from './format.ts'
import { changeClaimScript, readClaimScript, refreshClaimScript } from './scripts.ts'

const timeoutMs = 30_000

export type Masters = Pick<World, 'hosts' | 'file'>

/** The lock as found on one master's disk. */
export interface FoundClaim {
  readonly node: DiskClaimNode
  readonly text: string
  /** Seconds since the last refresh, by the clock of that master. */
  readonly age: number
}

export interface Disk {
  readonly master: NodeName
  /** The highest fencing token that the node remembers. */
  readonly token: number
  /** Runs that have released the lock. */
  readonly released: readonly string[]
  readonly claim: FoundClaim | undefined
}

export interface Disks {
  readonly masters: number
  readonly asked: readonly Disk[]
  readonly unasked: readonly { readonly master: NodeName; readonly why: string }[]
}

/**
 * Reads the lock on every master, without changing anything.
 * @throws DcosctlError REFUSED if a lock can't be parsed
 */
export const lookAtDisks = (world: Masters): Promise<Disks> =>
  onDisks(world, masterNames(world), async master => ask(world, master, readClaimScript, []))

/**
 * Refreshes the lock with this text on every master that has it.
 * @throws DcosctlError REFUSED
 */
export const refreshClaims = (world: Masters, text: string): Promise<Disks> =>
  onDisks(world, masterNames(world), async master => ask(world, master, refreshClaimScript, [text]))

export interface Change {
  readonly master: NodeName
  /**
   * The text of the lock that must be there now, or '' for none. If the disk holds anything else, it is not changed.
   */
  readonly from: string
  readonly to: string
  /** A fencing token for the node to remember. */
  readonly token?: { readonly token: number; readonly run: string }
  /** A run to record as released. Any leftover copies of its lock are then ignored. */
  readonly released?: string
}

/**
 * Applies the changes, and returns the locks that are on the disks afterwards, whoever owns them.
 * @throws DcosctlError REFUSED
 */
export const changeDisks = (world: Masters, changes: readonly Change[]): Promise<Disks> => {
  const of = new Map(changes.map(change => [change.master, change]))
  return onDisks(world, [...of.keys()], async master => {
    const { from = '', to = '', token, released = '' } = of.get(master) ?? {}
    return ask(world, master, changeClaimScript, [from, to, token ? `${token.token} ${token.run}` : '', released])
  })
}

async function onDisks(
  world: Masters,
  names: readonly NodeName[],
  askOne: (master: NodeName) => Promise<string>,
): Promise<Disks> {
  const answers = await Promise.all(
    names.map(async master => {
      try {
        return { master, said: await askOne(master) }
      } catch (error) {
        return { master, why: because(error) }
      }
    }),
  )
  return {
    masters: masterNames(world).length,
    asked: answers.flatMap(({ master, said }) => (said === undefined ? [] : [readDisk(master, said)])),
    unasked: answers.flatMap(({ master, why }) => (why === undefined ? [] : [{ master, why }])),
  }
}

async function ask({ hosts }: Masters, master: NodeName, script: string, args: readonly string[]): Promise<string> {
  const host = await hosts.host(master)
  const said = await outputOf(host, 'asking for the claim', script, {
    as: 'root',
    args: [nodeBase, ...args],
    timeoutMs,
  })
  if (said.endsWith('end=look\n')) return said
  throw new StrangeAnswer(master, { what: `the answer of ${master} about the claim on its disk was cut short` })
}

function readDisk(master: NodeName, said: string): Disk {
  const values = (key: string) =>
    said.split('\n').flatMap(line => (line.startsWith(`${key}=`) ? [line.slice(key.length + 1)] : []))
  const [text] = values('claim')
  return {
    master,
    token: Number(values('token')[0]) || 0,
    released: values('released'),
    // Use the absolute age, since the clock may have been set back.
    claim:
      text === undefined
        ? undefined
        : { text, node: readDiskClaim(master, text), age: Math.abs(Number(values('age')[0])) },
  }
}
