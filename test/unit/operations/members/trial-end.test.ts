// @module-tag slow
// How a trial's end reaches the gate. The real supervisor watches a script that stands for the isolated server.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, test } from 'vitest'
import { readScript, withVariables } from '../../../../src/base/shell/script.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { membersCanStartCheck } from '../../../../src/operations/members/trial/gates.ts'
import { tryLoginAndTree } from '../../../../src/operations/members/trial/try-start.ts'
import { gateOverrideCommandTemplate } from '../../../../src/plan/override.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'
import { openFolder, shellWith, writeFiles } from './shell.ts'

const script = (name: string) => readScript(import.meta, `../../../../src/operations/members/trial/scripts/${name}.sh`)

/** Returns what dcosctl would see of a trial that runs these commands. */
async function supervise(commands: string, diskKib = 0): Promise<string> {
  const dir = openFolder()
  writeFiles(dir, {
    lease: '',
    variables: withVariables('', { folderInTrial: '/none', memoryKib: 1e9, diskKib, namespaces: '' }),
    isolate: `echo $$ >init\n${commands}`,
  })
  // It lowers the priority of its whole session.
  const supervisor = spawn('sh', ['-c', script('supervise'), 'sh', dir], { detached: true, stdio: 'ignore' })
  const { said } = shellWith()(script('wait'), { dir, ports: '0000', mustReturn: 'false', maxTenths: '600' })
  supervisor.kill()
  await once(supervisor, 'exit')
  return said
}

/** Asks the gate about zk2, whose trials end like this, one after the other. */
async function askGate(...ends: readonly string[]) {
  const { ctx, logIn } = fakeEnsemble()
  await logIn()
  const left = [...ends]
  const answers: Readonly<Record<string, () => string | undefined>> = {
    [script('inspect-host')]: () => `sizes ${btoa('99999999 1 99999999 1 1')} \n`,
    [script('make-folder')]: () => '/var/tmp/dcosctl-trial.a',
    [script('wait')]: () => left.shift(),
  }
  const host = async (name: string): Promise<Host> => {
    const real = await ctx.hosts.host(name)
    const run: Host['run'] = async (text, options) => {
      const stdout = answers[text]?.()
      return stdout === undefined ? real.run(text, options) : { exit: 0, stdout, stderr: '' }
    }
    return { ...real, run }
  }
  const check = { ask: 'members-can-start', members: [{ node: 'zk2' }] } as const
  return membersCanStartCheck(check, { ...ctx, hosts: { ...ctx.hosts, host } }, new AbortController().signal)
}

test.each([
  ['kill -9 $$', 'it was killed'],
  ['echo ended 137 >state; exec sleep 1', 'it was killed'],
  ['echo "cp: I/O error" >&2; exit 1', 'cp: I/O error'],
])('a trial that ends with %j pauses the run, and offers the override', async (commands, reason) => {
  const end = await supervise(commands)

  const verdict = await askGate(end, end)

  expect(verdict).toMatchObject({ well: false, saw: expect.stringMatching(/^the trial on zk2 ended without a result/) })
  expect(verdict.saw).toMatch(new RegExp(`${reason}|Killed`))
  expect(verdict.remedy).toContain(gateOverrideCommandTemplate.args.slice(0, 4).join(' '))
})

test('a known reason leaves it out', async () => {
  const outOfMemory = await supervise('rm -f oom-kills; echo oom_kill 1 >oom-kills; kill -9 $$')
  const diskFull = await supervise('exec sleep 60', 2 ** 50)

  expect(await askGate(outOfMemory)).toMatchObject({
    well: true,
    saw: 'not tried on zk2: it was killed for lack of memory',
  })
  expect(await askGate(diskFull)).toMatchObject({ well: true, saw: 'not tried on zk2: /var/tmp was filling up' })
})

test('it is repeated once, hides no failure, and its override covers none', async () => {
  const [killed, failed] = ['state cut-short it was killed', 'state ended 1']

  expect(await askGate(killed, 'state left-out it has no room')).toMatchObject({ well: true })
  expect(await askGate(failed, killed)).toMatchObject({ well: false, affected: ['zk2'] })
  expect((await askGate(killed, killed)).affected).not.toContain('zk2')
})

test('a server that opens no session fails its trial, unless the live one opens none either', async () => {
  const [live, trial] = [fakeEnsemble(), fakeEnsemble()]
  trial.member(2).process = undefined
  const sandbox = { fail: (text: string) => Promise.reject(new Error(text)) }
  const ask = () => tryLoginAndTree(live.ctx, trial.ctx, 'zk2', sandbox, 'too large')

  await expect(ask()).rejects.toThrow('opens no session')
  live.member(2).process = undefined
  expect(await ask()).toEqual([expect.stringContaining('its logins and its tree')])
})
