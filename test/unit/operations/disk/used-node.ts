// The disk of a node that was used for years, in a folder: see `test/lab/leftovers.sh`.

import { execFileSync, spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type ScriptVariables, withVariables } from '../../../../src/base/shell/script.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { type DiskUsagePaths, diskUsagePaths } from '../../../../src/cluster/dcos/disk-paths.ts'
import { scratch } from '../../../utils/scratch.ts'

export const runs = 'S0/frameworks/marathon/executors/web.1/runs'
export const containers = {
  running: '11111111-1111-4111-8111-111111111111',
  awaited: '22222222-1111-4111-8111-111111111111',
  finished: '33333333-1111-4111-8111-111111111111',
} as const

export class UsedNode {
  readonly top = scratch()
  readonly places: DiskUsagePaths = {
    dcos: join(this.top, diskUsagePaths.dcos),
    agent: join(this.top, diskUsagePaths.agent),
    agentSettings: join(this.top, diskUsagePaths.agentSettings),
    logs: join(this.top, diskUsagePaths.logs),
    journal: join(this.top, diskUsagePaths.journal),
    zookeeper: join(this.top, diskUsagePaths.zookeeper),
    run: join(this.top, diskUsagePaths.run),
  }
  readonly #task: number

  constructor() {
    const { dcos, zookeeper, run } = this.places
    mkdirSync(run)
    for (const folder of ['snapshot', 'transactions'])
      mkdirSync(`${zookeeper}/${folder}/version-2`, { recursive: true })
    for (const name of ['mesos--2', 'mesos--1']) this.write(`${dcos}/packages/${name}/bin/program`)
    this.link(`${dcos}/active/mesos`, `${dcos}/packages/mesos--2`)
    this.link(`${dcos}/active.old/mesos`, `${dcos}/packages/mesos--1`)
    // As on a master, ZooKeeper's files belong to its own user. Who isn't root can't give them away.
    const isRoot = process.getuid?.() === 0
    this.program('systemctl', `echo User=${isRoot ? 'nobody' : '$(id -un)'}`)
    if (isRoot) {
      chmodSync(this.top, 0o755)
      execFileSync('chown', ['-R', 'nobody:', zookeeper])
    }
    // Tests don't wait for everybody else on the machine.
    for (const name of ['renice', 'ionice']) this.program(name, ':')
    this.#task = Number(
      execFileSync(join(import.meta.dirname, '../../../lab/leftovers.sh'), [this.top], { encoding: 'utf8' }),
    )
  }

  /** In the node's own folder, if the path is relative. */
  write(path: string, text = 'x', changed?: Date): void {
    const file = path.startsWith('/') ? path : join(this.top, path)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text)
    if (changed) utimesSync(file, changed, changed)
  }

  link(path: string, to: string): void {
    mkdirSync(dirname(path), { recursive: true })
    symlinkSync(to, path)
  }

  /** Comes before the machine's own program of that name. */
  program(name: string, script: string): void {
    rmSync(join(this.top, 'usr/bin', name), { force: true })
    this.write(`usr/bin/${name}`, `#!/bin/sh\n${script}\n`)
    chmodSync(join(this.top, 'usr/bin', name), 0o755)
  }

  /** From now on a script dies, with all that it started, as soon as it has moved or deleted one thing. */
  killAfterEachDeletion(): void {
    const docker = join(import.meta.dirname, '../../../lab/simulated-docker.sh')
    for (const [name, real] of [
      ['mv', '/bin/mv'],
      ['rm', '/bin/rm'],
      ['docker', docker],
    ] as const) {
      this.program(
        name,
        `${real} "$@" || exit
        case "${name} $1" in docker\\ [!r]*) exit ;; esac
        read -r _ _ _ _ _ session _ </proc/self/stat
        # What another user runs goes on for a moment.
        kill -9 $(cat /proc/[0-9]*/stat 2>/dev/null | awk -v session="$session" '$6 == session { print $1 }') 2>/dev/null`,
      )
    }
  }

  /** As root would there, but without the line. */
  run(script: string, variables: ScriptVariables, input = '') {
    const env = {
      PATH: `${this.top}/usr/bin:${process.env.PATH}`,
      SIMULATED_DOCKER: join(this.top, 'var/lib/simulated-docker'),
    }
    const here = withVariables(script, { ...variables, ...this.places })
    return spawnSync('setsid', ['--wait', 'sh', '-c', here], { env, encoding: 'utf8', input })
  }

  /** In a fake cluster it is a1, and the only node with a disk. */
  in(ctx: ClusterContext): ClusterContext {
    const host = async (name: string): Promise<Host> => ({
      ...(await ctx.hosts.host(name)),
      run: async (script, { variables = {}, stdin }) => {
        if (name !== 'a1') throw new Error(`there is no disk on ${name}`)
        const ran = this.run(script, variables, Buffer.from(stdin ?? []).toString())
        return { exit: ran.status ?? 255, stdout: ran.stdout, stderr: ran.stderr }
      },
    })
    return { ...ctx, hosts: { ...ctx.hosts, host } }
  }

  end(): void {
    process.kill(this.#task)
  }
}
