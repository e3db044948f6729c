// What counts as another server after a restart.

import { expect, test } from 'vitest'
import { sameAsModelCheck } from '../../../../src/operations/members/membership/same-as-model-gate.ts'
import { noteServerTraits, sameServerCheck } from '../../../../src/operations/members/same-server-gate.ts'
import { listJvmOptions, listTraitDifferences } from '../../../../src/operations/members/server-traits.ts'
import { listFailures } from '../../../../src/plan/override.ts'
import { gateContextOf, stepContextOf } from '../../../utils/contexts.ts'
import { fakeEnsemble, usualProcess } from '../../cluster/ensemble/fake-ensemble.ts'

const before = {
  options: ['-Xmx2g', '-javaagent:/opt/apache-zookeeper-3.8.6-bin/lib/agent.jar'],
  ports: [2181, 7000],
  logins: ['DIGEST-MD5'],
  logFiles: ['/log/zk.log', '/log/gc-2026-01-02_10.log.3.current'],
  dependents: { 'kafka.service': '5' },
}

test.each([
  [{ options: ['-Xmx2g', '-javaagent:/opt/apache-zookeeper-3.9.5-bin/lib/agent.jar'] }, []],
  [{ logFiles: ['/log/zk.log', '/log/gc-2026-03-04_11.log'] }, []],
  [
    { options: ['-Xmx1g', ...before.options.slice(1)] },
    ['it has lost the JVM option -Xmx2g', 'it has the new JVM option -Xmx1g'],
  ],
  [{ ports: [2181, 8080] }, ['it no longer listens on port 7000', 'it now listens on port 8080']],
  [{ logins: [] }, ['it no longer lets clients log in with DIGEST-MD5']],
  [{ logFiles: before.logFiles.slice(1) }, ['it no longer writes to /log/zk.log']],
  [{ dependents: { 'kafka.service': '9' } }, ['kafka.service was restarted']],
  [{ dependents: {} }, ['kafka.service has stopped']],
])('%j', (now, differences) => {
  expect(listTraitDifferences(before, { ...before, ...now })).toEqual(differences)
})

test("options hold no secret, and none that Apache's scripts set by themselves", () => {
  const argv = ['java', '-Dzookeeper.log.dir=/x', '-cp', 'a.jar', '-Xmx1000m', '-Dssl.keyStore.password=sesame', 'Main']

  expect(listJvmOptions({ argv, environment: { JAVA_TOOL_OPTIONS: '-Da=b' } })).toEqual([
    expect.stringMatching(/^-Dssl.keyStore.password=\*\*\*\w{3}$/),
    '-Da=b',
  ])
})

test('a lost option pauses an upgrade until it was accepted on one member, and a restart only says so', async () => {
  const { ctx: real, member } = fakeEnsemble()
  let noted = ''
  const host = async (name: string) => {
    const fake = await real.hosts.host(name)
    const run: typeof fake.run = async (script, options) => {
      const { file, run, text } = options.variables ?? {}
      if (!String(file).endsWith('.before')) return fake.run(script, options)
      if (text) noted ||= `${run}\n${text}`
      return { exit: 0, stdout: noted, stderr: '' }
    }
    return { ...fake, run }
  }
  const ctx = { ...real, hosts: { ...real.hosts, host } }
  const { signal } = new AbortController()
  const ask = (onlyReports: boolean, run = 'r') =>
    sameServerCheck(
      { type: 'same-server', node: 'zk1', onlyReports },
      ctx,
      gateContextOf({
        signal,
        run: {
          ...{ run, dropped: new Set(), held: new Set() },
        },
      }),
    )
  member(1).process = { ...usualProcess, words: usualProcess.words.toSpliced(1, 0, '-Da=b') }
  await noteServerTraits(ctx, 'zk1', stepContextOf({ signal, log: () => expect.unreachable() }))
  const lost = 'it has lost the JVM option -Da=b'

  expect(await ask(false)).toMatchObject({ passed: true, observed: 'nothing has changed' })
  member(1).process = usualProcess
  expect(await ask(false)).toMatchObject({ passed: false })
  // The name has neither the gate nor the member, so its override holds for the other members too.
  expect(listFailures('zk1/same', await ask(false))).toEqual([lost])
  expect(await ask(true)).toMatchObject({ passed: true, observed: lost })
  expect(await ask(false, 'another run')).toMatchObject({
    passed: true,
    observed: expect.stringContaining('not compared'),
  })

  noted = ''
  member(1).answer = script => (script.includes('dependent') ? { exit: 1, stdout: '', stderr: 'no' } : undefined)
  await noteServerTraits(ctx, 'zk1', stepContextOf({ signal }))
  expect(await ask(false)).toMatchObject({ passed: false, unknown: true })
  expect(await ask(true)).toMatchObject({ passed: true })
})

test('a new server must have the options of its model, but may have its own name in them', async () => {
  const { ctx, member } = fakeEnsemble()
  const runWith = (id: number, ...options: string[]) => {
    member(id).process = { ...usualProcess, words: usualProcess.words.toSpliced(1, 0, ...options) }
  }
  const ask = () =>
    sameAsModelCheck({ type: 'same-as-model', node: 'zk2', model: 'zk1', serves: true }, ctx, gateContextOf())
  runWith(1, '-Dhost=zk1.example.org', '-Djute.maxbuffer=8000000')
  runWith(2, '-Dhost=zk2.example.org')
  expect(await ask()).toMatchObject({
    passed: false,
    observed: 'beside zk1, it lacks the JVM option -Djute.maxbuffer=8000000',
  })

  runWith(2, '-Dhost=zk2.example.org', '-Djute.maxbuffer=8000000')
  expect(await ask()).toMatchObject({ passed: true })
})

test('a new server must not run an older release than its model, unless the plan has accepted that one', async () => {
  const { ctx, member } = fakeEnsemble()
  const ask = (version: string, accepted: { acceptedRelease?: string } = {}) => {
    member(2).version = version
    const check = { type: 'same-as-model', node: 'zk2', model: 'zk1', serves: true, ...accepted } as const
    return sameAsModelCheck(check, ctx, gateContextOf())
  }

  expect(await ask('3.8.6')).toMatchObject({
    passed: false,
    observed: 'beside zk1, it runs ZooKeeper 3.8.6, which is older than 3.9.5',
  })
  expect(await ask('3.8.6', { acceptedRelease: '3.8.8' })).toMatchObject({ passed: false })
  expect(await ask('3.8.6', { acceptedRelease: '3.8.6' })).toMatchObject({ passed: true })
  expect(await ask('3.9.7')).toMatchObject({ passed: true })
})

test.each([
  ['-Xloggc:/var/log/gc-2026-12-31_02-21-52.log', '-Xloggc:/var/log/gc-2027-01-02_09-00-00.log', 0],
  ['-Xlog:gc:file=/var/log/gc-17986.log:time:filecount=5', '-Xlog:gc:file=/var/log/gc-17987.log:time:filecount=5', 0],
  ['-Xlog:gc:file=/var/log/gc.log:time:filecount=5', '-Xlog:gc:file=/var/log/gc.log:time:filecount=1', 2],
  ['-Xloggc:/var/log/gc.log', '-Xloggc:/tmp/gc.log', 2],
  ['-Xloggc:/data1/gc.log', '-Xloggc:/data2/gc.log', 2],
  ['-Dfolder=/data1', '-Dfolder=/data2', 2],
])("the time in the name of Java's log is no difference: %s", (old, now, count) => {
  expect(listTraitDifferences({ ...before, options: [old] }, { ...before, options: [now] })).toHaveLength(count)
})
