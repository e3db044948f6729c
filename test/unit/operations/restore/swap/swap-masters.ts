// Three masters that are folders of this machine: the scripts of a swap run there for real, on a systemd that only remembers what it was told.

import { execFileSync, spawn } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { withVariables } from '../../../../../src/base/shell/script.ts'
import { NodeUnreachableError } from '../../../../../src/clients/ssh/errors.ts'
import type { Host, RunScriptOptions, ScriptResult } from '../../../../../src/clients/ssh/host.ts'
import { wrapScriptAsUser } from '../../../../../src/clients/ssh/other-user.ts'
import type { ClusterContext } from '../../../../../src/cluster/context/cluster-context.ts'
import type { StepContext } from '../../../../../src/engine/ports.ts'
import {
  getDefaultSwappedServiceAndFolders,
  getSwapDataFolder,
  getSwapStateFolder,
} from '../../../../../src/operations/restore/swap/swap-targets.ts'
import { stepContextOf } from '../../../../utils/contexts.ts'
import { fakeContext } from '../../../../utils/fake-world.ts'
import { scratch } from '../../../../utils/scratch.ts'

export const masters = ['m1', 'm2', 'm3'] as const
const run = '2026-11-20T020000Z-7f3a'
const { root, folders } = getDefaultSwappedServiceAndFolders('replicated-log')

export interface SwapMasters {
  readonly ctx: ClusterContext
  /** Returns where a path of the master is on this machine. */
  inMaster(master: string, path: string): string
  /** Nobody reaches it from now on. */
  cutOff(master: string): void
  /** Every script of a master that makes sure of what it wrote waits there, until let go. */
  holdWrites(master: string): void
  letGo(master: string): void
  /** What is in place: `old` or `new`. */
  data(master: string): readonly string[]
  /** Whether this is there: in root's folder of the run, or beside the data. */
  has(master: string, file: string): boolean
  /** Its disk was cleaned, or replaced. */
  loseImage(master: string): void
  /** As 0.1.0 left it: its marks are beside the data, in a folder of root's. */
  leftByFirstRelease(): void
  /** The token of the driver that the master obeys. */
  token(master: string): number
}

/** Who runs the master: where tests may turn into others, somebody else than root. */
export const owner = process.getuid?.() === 0 ? 'nobody' : userInfo().username

/** Each has a whole image of replicated logs beside its own. */
export function swapMasters(): SwapMasters {
  const machine = scratch()
  chmodSync(machine, 0o755)
  const cut = new Set<string>()
  const inMaster = (master: string, path: string) => join(machine, master, path)
  for (const master of masters) layOut(inMaster(master, ''))
  const fake = fakeContext()
  const host = async (name: string): Promise<Host> => {
    if (cut.has(name)) throw new NodeUnreachableError(name, { what: `${name} can't be reached` })
    return { ...fake.node(name).host, run: (script, options) => runIn(inMaster(name, ''), script, options) }
  }
  const isThere = (master: string, file: string) =>
    [getSwapStateFolder, getSwapDataFolder].some(of =>
      existsSync(inMaster(master, join(of('replicated-log', run), file))),
    )
  return {
    ctx: { ...fake.ctx, hosts: { ...fake.ctx.hosts, host } },
    inMaster,
    cutOff: master => void cut.add(master),
    holdWrites: master => writeFileSync(inMaster(master, 'hold'), ''),
    letGo: master => writeFileSync(inMaster(master, 'go'), ''),
    data: master => folders.map(({ subpath }) => readFileSync(inMaster(master, join(root, subpath, 'says')), 'utf8')),
    has: isThere,
    loseImage(master) {
      for (const of of [getSwapStateFolder, getSwapDataFolder])
        rmSync(inMaster(master, of('replicated-log', run)), { recursive: true })
    },
    leftByFirstRelease() {
      for (const master of masters) {
        const beside = inMaster(master, getSwapDataFolder('replicated-log', run))
        const folder = inMaster(master, getSwapStateFolder('replicated-log', run))
        for (const file of readdirSync(folder)) renameSync(join(folder, file), join(beside, file))
        for (const path of ['', 'new', 'old'].map(name => join(beside, name)).filter(existsSync))
          execFileSync('chown', ['root', path])
      }
    },
    token: master => Number.parseInt(readFileSync(inMaster(master, '/var/lib/dcosctl/token'), 'utf8'), 10),
  }
}

/** Of the driver with this token. */
export const contextOf = (token: number, more: Partial<StepContext> = {}): StepContext =>
  stepContextOf({ run, part: 'swap/data', token, log: () => undefined, ...more })

function layOut(master: string): void {
  const beside = join(master, getSwapDataFolder('replicated-log', run))
  const folder = join(master, getSwapStateFolder('replicated-log', run))
  mkdirSync(folder, { recursive: true })
  for (const { subpath, name } of folders) {
    for (const [place, message] of [
      [join(master, root, subpath), 'old'],
      [join(beside, 'new', name), 'new'],
    ] as const) {
      mkdirSync(place, { recursive: true })
      writeFileSync(join(place, 'says'), message)
    }
  }
  execFileSync('chown', ['-R', owner, join(master, root)])
  writeFileSync(join(folder, 'laid'), 'image=x epoch=none bytes=1\n')
  for (const path of ['/etc/systemd/system', '/proc/net', '/var/lib/dcosctl', 'units'])
    mkdirSync(join(master, path), { recursive: true })
  program(
    master,
    'systemctl',
    `case $1 in
show) if [ "$3" = User ]; then echo User=${owner}; elif [ -e "$units/$4" ]; then echo ActiveState=active; else echo ActiveState=inactive; fi;;
start) shift; for unit; do case $unit in -*) ;; *) : >"$units/$unit";; esac; done;;
stop) rm -f "$units/$2";;
esac`,
  )
  program(
    master,
    'systemd-run',
    'for word; do case $word in --unit=*) : >"$units/$(echo "$word" | cut -c8-).timer";; esac; done',
  )
  program(master, 'sync', 'while [ -e "$units/../hold" ] && [ ! -e "$units/../go" ]; do sleep 0.01; done')
}

function program(master: string, name: string, body: string): void {
  mkdirSync(join(master, 'bin'), { recursive: true })
  const file = join(master, 'bin', name)
  writeFileSync(file, `#!/bin/sh\nunits=${join(master, 'units')}\n${body}\n`)
  chmodSync(file, 0o755)
}

/** As on a machine whose root is `master`. */
function runIn(
  master: string,
  script: string,
  { variables, args = [], stdin, runAs }: RunScriptOptions,
): Promise<ScriptResult> {
  const within = (text: string) =>
    text.replaceAll(/\/(?=(?:var\/lib|opt\/mesosphere|etc\/systemd|proc\/(?:\$\{2:\+\$2\/\})?net)\/)/g, `${master}/`)
  const whole = withVariables(script, variables)
  const asUser = typeof runAs === 'object' ? wrapScriptAsUser(runAs, whole) : whole
  const child = spawn('sh', ['-c', within(asUser), 'sh', ...args.map(within)], {
    env: { PATH: `${join(master, 'bin')}:${process.env.PATH}` },
  })
  const said = { stdout: '', stderr: '' }
  for (const which of ['stdout', 'stderr'] as const)
    child[which].setEncoding('utf8').on('data', (text: string) => {
      said[which] += text
    })
  child.stdin.on('error', () => undefined) // one that reads nothing may end before it was all written
  child.stdin.end(stdin ? Buffer.from(within(Buffer.from(stdin).toString())) : undefined)
  return new Promise((resolve, reject) => {
    child.on('error', reject)
    // Paths that it says are those of the master again.
    const outside = () => said.stdout.replaceAll(`${master}/`, '/')
    child.on('close', exit => resolve({ exit: exit ?? 137, ...said, stdout: outside() }))
  })
}
