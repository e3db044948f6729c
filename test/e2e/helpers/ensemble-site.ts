// Plain hosts, a store and operators, for the tests of ensembles.

import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { stringify } from 'yaml'
import { z } from 'zod'
import type { Ensemble } from '../../lab/ensemble/ensemble.ts'
import { parseProfiles } from '../../lab/host-profiles.ts'
import { type Lab, labUp } from '../../lab/lab.ts'
import { servedTree } from '../../lab/load/load.ts'
import {
  asClientsSee,
  credentials,
  differences,
  type Kind,
  type Tree,
  top,
  withoutEphemerals,
} from '../../lab/load/record.ts'
import type { System } from '../../lab/topology.ts'
import { type Operator, operatorOf } from './operator.ts'

export interface Site {
  readonly lab: Lab
  readonly store: string
  /** Has typed `init` for this member, and added what `init` can't know. */
  operatorFor(member: string, cluster?: string): Promise<Operator>
  /** On another control host; has typed `init --from` for this member of a new ensemble. */
  successorFor(member: string): Promise<Operator>
  close(): Promise<void>
}

export async function openSite(
  hosts: number,
  { withinSeconds = 90, steadySeconds = 0, profile = '', docker = false, system = 'debian-12' as System } = {},
): Promise<Site> {
  const root = mkdtempSync(join(tmpdir(), 'dcosctl-ensemble-'))
  const [store, auth] = [join(root, 'store'), join(root, 'auth')]
  mkdirSync(store)
  appendFileSync(auth, credentials, { mode: 0o600 })
  const lab = await labUp({
    dir: join(root, 'lab'),
    hosts,
    s3: false,
    docker,
    system,
    ...(profile && { profiles: parseProfiles(profile) }),
    log: () => undefined,
  })
  const { user, identityFile, knownHostsFile } = lab.description.ssh
  const operators: Operator[] = []
  async function init(member: string, ...flags: readonly string[]): Promise<Operator> {
    const operator = operatorOf(lab, { name: `desk-${member}` })
    operators.push(operator)
    rmSync(operator.configPath)
    const login = ['--user', user, '--ssh-key', identityFile, '--known-hosts', knownHostsFile]
    await succeeds(operator, 'init', '--zookeeper', lab.node(member).address, ...login, ...flags)
    return operator
  }
  const limit = { within: `${withinSeconds}s`, every: '1s', steady: '0s' }
  const settings = {
    store: { directory: store },
    encryption: 'none',
    retention: { keep: { last: 1 } },
    zookeeper: { sessionTimeout: '8s', auth: { file: auth } },
    // The disks are those of this machine.
    checks: { limits: { 'disk-space': 0 } },
    patience: { cluster: limit, master: { ...limit, steady: `${steadySeconds}s` } },
  }
  return {
    lab,
    store,
    async operatorFor(member, cluster = 'lab') {
      const operator = await init(member, '--name', cluster)
      appendFileSync(operator.configPath, stringify(settings))
      return operator
    },
    successorFor: member => init(member, '--from', store),
    async close() {
      await Promise.all(operators.map(operator => operator.close()))
      await lab.down()
      rmSync(root, { recursive: true, force: true })
    },
  }
}

/** Returns its standard output. */
export async function succeeds(operator: Operator, ...args: readonly string[]): Promise<string> {
  const { exit, stdout, stderr } = await operator.dcosctl(args, { timeout: 240 })
  expect(exit, `dcosctl ${args.join(' ')}\n${stdout.slice(-3000)}${stderr.slice(-3000)}`).toBe(0)
  return stdout
}

export interface Backup {
  readonly name: string
  readonly zxid: number
  /** The load's znodes, as `inspect` shows them. */
  readonly tree: Tree
}

const zxid = z.string().transform(Number)
const znodeLine = z.object({
  path: z.string(),
  dataBase64: z.string().nullable(),
  acl: z.array(z.object({ perms: z.number(), scheme: z.string(), id: z.string() })),
  stat: z.object({ czxid: zxid, mzxid: zxid, version: z.number(), aversion: z.number() }),
  persisted: z.object({ cversion: z.number(), ephemeralOwner: z.string() }),
})

export async function takeBackup(operator: Operator): Promise<Backup> {
  // Cron would mail every word.
  expect(await operator.dcosctl(['backup'], { timeout: 240 })).toEqual({ exit: 0, stdout: '', stderr: '' })
  const name = operator.runs().at(-1) ?? ''
  const [head = '', ...lines] = (await succeeds(operator, 'inspect', 'zookeeper', name, '--json')).trim().split('\n')
  const znodes = lines
    .map(line => znodeLine.parse(JSON.parse(line)))
    .filter(({ path }) => path.startsWith(top))
    .map(({ path, dataBase64, acl, stat, persisted }) => {
      const znode = {
        ...stat,
        acl,
        data: atob(dataBase64 ?? ''),
        counter: persisted.cversion,
        kind: kindOf(persisted.ephemeralOwner),
      }
      return [path, znode] as const
    })
  return { name, zxid: zxid.parse(JSON.parse(head).zxid), tree: new Map(znodes) }
}

/** apache/zookeeper EphemeralType.java. */
function kindOf(owner: string): Kind {
  if (owner === '0x0') return 'persistent'
  if (owner === '0x8000000000000000') return 'container'
  return /^0xff0000.{10}$/.test(owner) ? 'ttl' : 'ephemeral'
}

/** Every member serves this tree, but for its ephemeral znodes. */
export async function expectServed(ensemble: Ensemble, tree: Tree): Promise<void> {
  const wanted = asClientsSee(withoutEphemerals(tree))
  for (const name of ensemble.names)
    expect(differences(wanted, await servedTree(ensemble, name)).slice(0, 10), name).toEqual([])
}

export const restoreAll = (backup: string, confirm = 'lab'): readonly string[] => [
  'restore',
  backup,
  '--only',
  'zookeeper',
  '--confirm',
  confirm,
]
