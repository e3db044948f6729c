// The script that looks for a member's server also reads its zoo.cfg and myid. The scripts are real.

import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { wrapScriptAsUser } from '../../../../src/clients/ssh/other-user.ts'
import { getEnsembleMember } from '../../../../src/cluster/context/ensemble-kind.ts'
import { inspectServerOnHost } from '../../../../src/cluster/ensemble/installation.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from '../../clients/ssh/local-shell.ts'
import { fakeEnsemble } from './fake-ensemble.ts'

async function stoppedMember(runAs: string) {
  const dataDir = mkdtempSync(join(tmpdir(), 'dcosctl-test-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  chmodSync(dataDir, 0o755)
  const [config, myid] = [join(dataDir, 'zoo.cfg'), join(dataDir, 'myid')]
  writeFileSync(config, `dataDir=${dataDir}\nclientPort=1\nserver.1=a:2:3\nserver.2=b:2:3\nlast=ends with.`)
  writeFileSync(myid, '2\n')
  for (const path of [config, myid]) chmodSync(path, 0o644)
  const shell = await localShell(scratch(), {})
  const run = vi.fn<Host['run']>((script, options) =>
    shell.run(typeof options.runAs === 'string' ? script : wrapScriptAsUser(options.runAs, script), options),
  )
  const listed = getEnsembleMember(fakeEnsemble().ctx, 'zk2')
  const member = { ...listed, unit: undefined, clientPort: 1, runAs, config, dataDir }
  return { myid, run, inspect: (as: 'root' | 'login') => inspectServerOnHost({ ...shell, run }, member, as) }
}

test.each(['root', 'login'] as const)('no other script reads them: as %s', async as => {
  const { run, inspect, myid } = await stoppedMember(userInfo().username)

  const setup = await inspect(as)

  expect([setup.myid, setup.settings.get('last')]).toEqual([2, 'ends with.'])
  expect(run.mock.calls.filter(([, { args = [] }]) => args.includes(myid))).toHaveLength(1)
})

test('a file that is missing is not taken for an empty one', async () => {
  const { inspect, myid } = await stoppedMember(userInfo().username)
  rmSync(myid)

  expect((await inspect('root')).myidProblem).toContain(`${myid} can't be read`)
})

test("root reads them as the server's user", unless(userInfo().uid === 0 ? undefined : 'needs root'), async () => {
  const { inspect, myid } = await stoppedMember('nobody')
  chmodSync(myid, 0o600)

  await expect(inspect('root')).rejects.toThrow(`${myid} can't be read`)
})
