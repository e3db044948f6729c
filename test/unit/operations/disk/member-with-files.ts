// A member of a fake ensemble whose snapshots and logs are real files, on which its scripts really run.

import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { withVariables } from '../../../../src/base/shell/script.ts'
import type { Host, RunScriptOptions } from '../../../../src/clients/ssh/host.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { buildEmptySnapshot } from '../../../../src/formats/zookeeper/write-snapshot.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'
import { int, logFile } from '../../formats/zookeeper/write-files.ts'

const createSessionType = -10

export class MemberWithFiles {
  readonly dataDir = scratch()
  readonly dataLogDir = scratch()
  readonly programs = scratch()
  readonly ctx: ClusterContext
  /** Is called before each script. */
  beforeScript: (options: Pick<RunScriptOptions, 'purpose' | 'runAs'>) => void = () => {}

  /** It has snapshots at 0x10, 0x20 … 0x60. Its logs begin at 0x1, 0x11 … 0x61. */
  constructor() {
    for (const folder of [this.dataDir, this.dataLogDir]) mkdirSync(join(folder, 'version-2'))
    for (let zxid = 0; zxid <= 0x60; zxid += 0x10) {
      if (zxid > 0) this.write(`snapshot.${zxid.toString(16)}`, buildEmptySnapshot())
      this.writeLog(zxid + 1, zxid + 0x10)
    }
    this.setFreeKib(500_000)

    const { ctx } = fakeEnsemble(1)
    const { dataDir, dataLogDir } = this
    const members = (ctx.file.members ?? []).map(member => ({ ...member, dataDir, dataLogDir }))
    const nodes = new Map(members.map(member => [member.name, { ...[...ctx.nodes.values()][0], ...member }]))
    const host = async (name: string): Promise<Host> => ({ ...(await ctx.hosts.host(name)), ...this.#shell })
    this.ctx = {
      ...ctx,
      nodes: nodes as ClusterContext['nodes'],
      file: { ...ctx.file, members, masters: members },
      hosts: { ...ctx.hosts, host },
    }
  }

  path(name: string): string {
    return join(name.startsWith('log.') ? this.dataLogDir : this.dataDir, 'version-2', name)
  }

  write(name: string, content: Uint8Array | string): void {
    writeFileSync(this.path(name), content)
  }

  writeLog(firstZxid: number, lastZxid: number): void {
    const records = Array.from({ length: lastZxid - firstZxid + 1 }, (_, index) => ({
      session: 1n,
      zxid: BigInt(firstZxid + index),
      time: 1,
      type: createSessionType,
      body: int(30_000),
    }))
    this.write(`log.${firstZxid.toString(16)}`, logFile(records, 8192))
  }

  setFreeKib(freeKib: number): void {
    const script = `#!/bin/sh\necho Filesystem Size\n[ "$1" = -Pi ] || echo disk 1000000 0 ${freeKib} 0% /\n`
    writeFileSync(join(this.programs, 'df'), script, { mode: 0o755 })
  }

  /** The names of all files, snapshots first. */
  list(): string {
    return [this.dataDir, this.dataLogDir].flatMap(folder => readdirSync(join(folder, 'version-2'))).join(' ')
  }

  run(script: string, input: Uint8Array = Buffer.alloc(0), args: readonly string[] = []) {
    return spawnSync('sh', ['-c', script, 'sh', ...args], {
      input,
      env: { PATH: `${this.programs}:${process.env.PATH}` },
    })
  }

  readonly #shell: Pick<Host, 'run' | 'stream'> = {
    run: async (script, options) => {
      this.beforeScript(options)
      const ran = this.run(withVariables(script, options.variables), options.stdin)
      return { exit: ran.status ?? 255, stdout: String(ran.stdout), stderr: String(ran.stderr) }
    },
    stream: async (script, options) => {
      this.beforeScript(options)
      const ran = this.run(withVariables(script, options.variables), undefined, options.args)
      if (ran.status !== 0) throw new Error(String(ran.stderr))
      return Readable.from([ran.stdout])
    },
  }
}
