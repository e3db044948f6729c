// Programs of DC/OS that hang during a backup: the real scripts in a real shell, on the lab's simulations.

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { copyBackupObject } from '../../../../src/backup/create/take-backup.ts'
import { dcosctlDataDirOnNode } from '../../../../src/base/node-data-dir.ts'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { ScriptFailedError } from '../../../../src/clients/ssh/errors.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { diagnoseEtcdScript } from '../../../../src/cluster/dcos/programs.ts'
import { createBackupWriter } from '../../../../src/store/backup-writer.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'

/** timeout(1) takes SIGALRM for the end of its time, but only once it waits for its child. */
const ringAlarm = `until grep -q '^State:.S' /proc/$LIMITER/status; do :; done; kill -ALRM $LIMITER`

/** Masters whose files are in a folder each. There, the time is up as soon as a program begins to wait. */
function masters(faults: Readonly<Record<string, string>>, onExport = () => {}) {
  const top = scratch()
  const exports: string[] = []
  const inside = (name: string, text: string) =>
    text
      .replaceAll('/opt/mesosphere/bin', `${top}/${name}/bin`)
      .replaceAll('/var/lib/lab/faults', `${top}/${name}`)
      .replaceAll('/etc/lab/address', '/dev/null')
      .replaceAll(dcosctlDataDirOnNode, `${top}/${name}/base`)
  const program = (name: string, file: string, text: string) =>
    writeFileSync(join(top, name, 'bin', file), inside(name, text), { mode: 0o755 })

  for (const name of ['m1', 'm2', 'm3']) {
    for (const folder of ['bin', 'tmp', 'base']) mkdirSync(join(top, name, folder), { recursive: true })
    for (const file of ['dcos-etcdctl', 'iam-database-backup', 'getent'])
      program(name, file, readFileSync(new URL(`../../../lab/services/node-files/${file}.sh`, import.meta.url), 'utf8'))
    program(name, 'detect_ip', '#!/bin/sh\n')
    program(name, 'curl', '#!/bin/sh\nexit 7\n')
    for (const file of ['systemctl', 'systemd-run'])
      program(name, file, `#!/bin/sh\necho ${file} "$1" >>${top}/${name}/systemd\n`)
    program(name, 'dcos-shell', '#!/bin/sh\nexport LIMITER=$PPID\nexec "$@"\n')
    // This child does not end by SIGTERM.
    program(name, 'sleep', `#!/bin/sh\ntrap '' TERM\necho $$ >>${top}/pids\n${ringAlarm}\nexec /bin/sleep 600\n`)
    if (faults[name]) writeFileSync(join(top, name, faults[name]), '')
  }

  function sh(name: string, script: string) {
    const env = { PATH: `${top}/${name}/bin:${process.env.PATH}`, TMPDIR: `${top}/${name}/tmp` }
    return spawnSync('sh', ['-c', inside(name, script), 'sh', name], { env, timeout: 45_000, killSignal: 'SIGKILL' })
  }
  const fake = fakeContext()
  const host = async (name: string): Promise<Host> => ({
    ...fake.node(name).host,
    async stream(script, { variables }) {
      exports.push(name)
      onExport()
      const { status, stdout, stderr } = sh(name, withVariables(script, variables))
      async function* output() {
        yield stdout
        if (status !== 0) throw new ScriptFailedError(name, status ?? -1, String(stderr), 'a script')
      }
      return Readable.from(output())
    },
  })
  const ctx = { ...fake.ctx, hosts: { ...fake.ctx.hosts, host } }
  const writer = createBackupWriter({
    store: createDirectoryStore(scratch()),
    cluster: ctx.file.cluster,
    backup: '2026-11-20T020000Z-0000',
    encryption: 'none',
    readBack: false,
    signedBy: 'nobody',
  })
  const context = { run: 'r', signal: new AbortController().signal, log() {}, mayLack: true }
  return {
    exports,
    sh,
    program,
    copy: (what: 'etcd' | 'iam-database') =>
      copyBackupObject(ctx, writer, { name: what, what, from: 'm1', orElse: ['m2', 'm3'] }, context),
    filesLeft: () => ['base', 'tmp'].flatMap(folder => readdirSync(join(top, 'm1', folder))),
    systemdCalls: () => readFileSync(join(top, 'm1/systemd'), 'utf8'),
    processesLeft: () => readFileSync(join(top, 'pids'), 'utf8').trim().split('\n').filter(isRunning),
  }
}

/** In a container, nobody may collect a process that has ended. */
function isRunning(pid: string): boolean {
  return existsSync(`/proc/${pid}`) && !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'))
}

const onAll = (fault: string) => ({ m1: fault, m2: fault, m3: fault })

describe('a program of DC/OS that hangs', unless(notInstalled(['bash', 'timeout', 'tar', '/proc/self'])), () => {
  afterEach(() => vi.useRealTimers())

  test.each([
    ['etcd', 'no-cluster-dns', /within 10 s; master.dcos.thisdcos.directory does not resolve.* --unit dcos-net$/],
    ['etcd', 'etcd-export-hangs', /the export did not finish within 60 s.* --unit dcos-etcd$/],
    ['iam-database', 'iam-dump-hangs', /the dump did not finish within 60 s.* --unit dcos-cockroach$/],
  ] as const)('for %s with %s ends with its children, once on each master', async (what, fault, why) => {
    vi.useFakeTimers({ toFake: ['performance'] })
    const nodes = masters(onAll(fault))

    expect(await nodes.copy(what)).toEqual({ what, why: expect.stringMatching(why) })

    expect(nodes.exports).toEqual(['m1', 'm2', 'm3'])
    expect(nodes.filesLeft()).toEqual([])
    await expect.poll(nodes.processesLeft, { timeout: 30_000 }).toEqual([])
  })

  test('for a minute each time is tried on two masters only, and leaves no timer', async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    const nodes = masters(onAll('etcd-export-hangs'), () => vi.advanceTimersByTime(60_000))

    await nodes.copy('etcd')

    expect(nodes.exports).toEqual(['m1', 'm2'])
    expect(nodes.systemdCalls()).toBe('systemd-run --on-active=3600\nsystemctl stop\n')
  })

  test.each([
    ['etcd', 'no-cluster-dns', { snapshotBytes: 20_480 }],
    ['iam-database', 'iam-dump-hangs', { tables: 2 }],
  ] as const)('for %s on one master is run on the next', async (what, fault, content) => {
    expect(await masters({ m1: fault }).copy(what)).toMatchObject({ content: { from: 'm2', ...content } })
  })

  test('in the check of etcd ends with its children, too', async () => {
    const nodes = masters({})
    nodes.program('m1', 'dcos-etcdctl', '#!/bin/sh\nsleep 1\nexit 0\n')

    const { status, stdout } = nodes.sh('m1', diagnoseEtcdScript)

    expect([status, String(stdout)]).toEqual([124, expect.stringMatching(/did not answer within 50 s\n$/)])
    await expect.poll(nodes.processesLeft, { timeout: 30_000 }).toEqual([])
  })
})
