// The release of the next start on each kind of installation. The scripts run in a real shell, on real files.

import { spawn } from 'node:child_process'
import { chmodSync, copyFileSync, openSync, renameSync, rmSync, symlinkSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Host, RunScriptOptions } from '../../../../src/clients/ssh/host.ts'
import type { Container } from '../../../../src/cluster/ensemble/container/facts.ts'
import type { ZookeeperProcess } from '../../../../src/cluster/ensemble/processes.ts'
import { readReleaseInContainer } from '../../../../src/operations/members/next-release/in-container.ts'
import { readReleaseOnHost, showStartingUnitScript } from '../../../../src/operations/members/next-release/on-host.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'
import { runLocally, writeFiles } from './shell.ts'

const serverJar = 'PK org/apache/zookeeper/server/quorum/QuorumPeerMain.class'
const mainClass = 'org.apache.zookeeper.server.quorum.QuorumPeerMain'

interface Start {
  /** The unit's command, as systemd has loaded it. `@` stands for the test's folder. */
  readonly command?: string
  readonly properties?: string
  /** The unit's files, if systemd has not read them. */
  readonly changedUnit?: string
  /** The cluster file's, for a server without a unit. */
  readonly start?: string
  /** That of the running server. */
  readonly classPath?: string
}

/** A host with two releases, a link to 3.9.5, and a process that has that release's jar open. */
async function createHost() {
  const root = scratch()
  for (const release of ['3.8.6', '3.9.5']) {
    const files = { 'bin/zkServer.sh': '', [`lib/zookeeper-jute-${release}.jar`]: '', 'lib/netty-4.1.jar': '' }
    writeFiles(join(root, `zk-${release}`), { ...files, [`lib/zookeeper-${release}.jar`]: serverJar })
  }
  writeFiles(root, { 'start.sh': '', 'java/zookeeper.jar': serverJar, 'fat.jar': serverJar })
  const link = (target: string, name: string): void => {
    rmSync(join(root, name), { force: true })
    symlinkSync(target, join(root, name))
  }
  link('zk-3.9.5', 'zk')
  link('zookeeper.jar', 'java/zookeeper-3.9.5.jar')

  const jars = ['zk/lib/zookeeper-3.9.5.jar', 'java/zookeeper.jar', 'fat.jar'].map(jar => join(root, jar))
  for (const path of [...jars, join(root, 'start.sh')]) utimesSync(path, 1, 1)
  const server = spawn('sleep', ['60'], {
    stdio: ['ignore', 'ignore', 'ignore', ...jars.map(jar => openSync(jar, 'r'))],
  })
  onTestFinished(() => void server.kill())

  const { ctx } = fakeEnsemble()
  const fakeHost = await ctx.hosts.host('zk1')
  const [member = expect.unreachable()] = ctx.file.members ?? []
  const inRoot = (text: string): string => text.replaceAll('@', root)

  function withUnit({ command = '', properties = '', changedUnit }: Start, bin?: string): Host {
    const exec = `ExecStart={ path=${command.split(' ')[0]} ; argv[]=${command} ; ignore_errors=no }`
    const lines = [`shown=${btoa(inRoot(`Id=zookeeper.service\n${exec}\n${properties}`))}`]
    if (changedUnit) lines.push(`changed=${btoa(inRoot(changedUnit))}`)
    const run = async (script: string, options: RunScriptOptions) =>
      script === showStartingUnitScript
        ? { exit: 0, stdout: lines.join('\n'), stderr: '' }
        : runLocally(script, options, bin)
    return { ...fakeHost, run }
  }

  async function read(start: Start): Promise<readonly string[]> {
    const { classPath = '@/zk/bin/../lib/zookeeper-3.9.5.jar:@/zk/bin/../lib/netty-4.1.jar' } = start
    const process = { pid: server.pid, cwd: '/', argv: ['java'], classPathVariable: inRoot(classPath) }
    const { unit, ...withoutUnit } = member
    const ownMember = start.command ? member : { ...withoutUnit, ...(start.start && { start: inRoot(start.start) }) }
    const { nextStarts } = await readReleaseOnHost(withUnit(start), ownMember, process as unknown as ZookeeperProcess)
    return nextStarts.map(next => (next.kind === 'release' ? next.release : next.kind))
  }
  return { root, link, read, withUnit }
}

const startsThroughLink: Readonly<Record<string, Start>> = {
  'zkServer.sh': { command: '@/zk/bin/zkServer.sh start-foreground' },
  'zkServer.sh behind a shell': { command: '/bin/bash -c cd @/zk && exec bin/zkServer.sh start' },
  'a wildcard': { command: `/usr/bin/java -cp @/zk/conf:@/zk/lib/* ${mainClass} zoo.cfg` },
  'a relative wildcard': { command: `/usr/bin/java -cp lib/* ${mainClass}`, properties: 'WorkingDirectory=@/zk' },
  'a variable of the unit': {
    command: `/usr/bin/java -cp \${ZK}/lib/* ${mainClass}`,
    properties: 'Environment=ZK=@/zk',
    classPath: '',
  },
  "the unit's CLASSPATH": {
    command: `/usr/bin/java ${mainClass}`,
    properties: 'Environment=CLASSPATH=@/zk/lib/*',
    classPath: '',
  },
  'a shell that names a missing jar': {
    command: `/bin/sh -c . /etc/zk/environment; CLASSPATH="@/zk/zookeeper-3.4.1.jar:@/zk/lib/*:$CLASSPATH"; $JAVA -cp "$CLASSPATH"`,
    classPath: '',
  },
  "a script of the operator's": { command: '@/start.sh' },
  'no unit': {},
  'no unit, but a start': { start: '@/zk/bin/zkServer.sh start-foreground', classPath: '' },
}

test.each(Object.entries(startsThroughLink))('a link that is put back shows with %s', async (_, start) => {
  const { link, read } = await createHost()

  expect(await read(start)).toEqual(['unchanged'])
  link('zk-3.8.6', 'zk')
  expect(await read(start)).toEqual(['3.8.6'])
})

test('a unit that names another folder counts, also before systemd has read it', async () => {
  const { read } = await createHost()
  const [command, oldCommand] = ['@/zk/bin/zkServer.sh start', '@/zk-3.8.6/bin/zkServer.sh start']

  expect(await read({ command: oldCommand })).toEqual(['3.8.6'])
  expect(await read({ command, changedUnit: `[Service]\nExecStart=-${oldCommand}` })).toEqual(['unchanged', '3.8.6'])
})

test("the link beside a package's jar tells its release", async () => {
  const { root, link, read } = await createHost()
  const start = { command: '@/start.sh start', classPath: '/etc/zookeeper/conf:@/java/zookeeper.jar' }
  expect(await read(start)).toEqual(['unchanged'])

  rmSync(join(root, 'java/zookeeper-3.9.5.jar'))
  writeFiles(root, { 'java/new': serverJar })
  renameSync(join(root, 'java/new'), join(root, 'java/zookeeper.jar'))
  expect(await read(start)).toEqual(['unknown'])
  link('zookeeper.jar', 'java/zookeeper-3.9.7.jar')
  expect(await read(start)).toEqual(['3.9.7'])
})

test("of two releases in one folder, zkServer.sh takes the one whose name is last, and that isn't 3.10", async () => {
  const { root, read } = await createHost()
  const add = (release: string) => copyFileSync(join(root, 'fat.jar'), join(root, `zk/lib/zookeeper-${release}.jar`))

  add('3.10.0')
  expect(await read({ command: '@/zk/bin/zkServer.sh start' })).toEqual(['unchanged'])
  add('3.9.7')
  expect(await read({ command: '@/zk/bin/zkServer.sh start' })).toEqual(['3.9.7'])
})

test('a script that names one jar of several keeps it', async () => {
  const { root, read } = await createHost()
  copyFileSync(join(root, 'fat.jar'), join(root, 'zk/lib/zookeeper-3.9.7.jar'))

  expect(await read({ command: '@/start.sh', classPath: '@/zk/lib/zookeeper-3.9.5.jar' })).toEqual(['unchanged'])
  expect(await read({ command: '@/start.sh' })).toEqual(['3.9.7'])
})

test('a jar without a release in its name is fine until it is overwritten', async () => {
  const { root, read } = await createHost()
  const start = { command: '/usr/bin/java -cp @/fat.jar Main' }

  expect(await read(start)).toEqual(['unchanged'])
  utimesSync(join(root, 'fat.jar'), Date.now() / 1000 + 9, Date.now() / 1000 + 9)
  expect(await read(start)).toEqual(['unknown'])
})

test('the running class path does not answer for a start that has changed', async () => {
  const { root, read } = await createHost()
  utimesSync(join(root, 'start.sh'), Date.now() / 1000 + 9, Date.now() / 1000 + 9)

  for (const command of ['@/start.sh', '@/gone/bin/zkServer.sh start', '/usr/bin/java -cp @/gone/lib/* Main'])
    expect(await read({ command }), command).toEqual(['unknown'])
})

describe('a container', () => {
  const docker = `#!/bin/sh
for image; do :; done
case $image in
  zookeeper:3.9.5) echo id=running ;;
  zookeeper:3.9) printf 'id=other\\nfolder=/apache-zookeeper-3.9.2-bin\\nPASSWORD=x\\n' ;;
  zookeeper:own) echo id=other ;;
esac`

  async function read(command: string | undefined, composeImage = ''): Promise<readonly string[]> {
    const { root, withUnit } = await createHost()
    writeFiles(root, { docker, 'compose.yaml': `services:\n  zookeeper:\n    image: "${composeImage}"\n` })
    chmodSync(join(root, 'docker'), 0o755)
    const labels = { 'com.docker.compose.project.config_files': join(root, 'compose.yaml') }
    const container = { runtime: 'docker', imageName: 'zookeeper:3.9.5', imageId: 'running', labels }
    const host = withUnit({ command: command ?? '' }, root)
    const { nextStarts } = await readReleaseInContainer(
      host,
      container as unknown as Container,
      command && 'zk.service',
    )
    return nextStarts.map(next => (next.kind === 'release' ? next.release : next.kind))
  }

  test('keeps its image without a unit', async () => {
    expect(await read(undefined)).toEqual(['unchanged'])
  })

  test.each([
    ['zookeeper:3.9.5', 'unchanged'],
    ['zookeeper:3.8.6', '3.8.6'],
    ['zookeeper:3.9', '3.9.2'],
    ['zookeeper:own', 'unknown'],
  ])('that its unit makes of %s is %s', async (image, release) => {
    const options = '--name zookeeper -v zookeeper:/data -e ZOO_SERVERS=server.1=zookeeper:2888:3888'

    expect(await read(`/usr/bin/docker run --rm ${options} ${image}`)).toEqual([release])
    expect(await read('/usr/bin/docker compose up', image)).toEqual([release])
  })
})
