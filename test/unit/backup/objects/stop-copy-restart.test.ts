// A service stopped for its copy: the three answers of a look, a copy that counts only when the node says so, and the close that starts it.
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { copyStoppedHandler, startAgainHandler } from '../../../../src/backup/objects/stop-copy-restart.ts'
import type { Host, RunScriptOptions, ScriptResult } from '../../../../src/clients/ssh/host.ts'
import { stepContextOf } from '../../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../../utils/fake-world.ts'

const action = { type: 'copy-stopped', node: 'm2', service: 'zookeeper' } as const
const close = { type: 'start-again', node: 'm2', service: 'zookeeper' } as const

/** m2, on which timers, units and folders are told by the test; its steps are the fake node's. */
function nodeWhere(fake: FakeContext, answers: { copied?: boolean; active?: boolean } = {}) {
  const ran: string[] = []
  const host = fake.node('m2').host
  const said = (script: string): string | undefined => {
    if (script.includes('copied=copied'))
      return `${answers.active === false ? 'inactive' : 'active'} ${answers.copied ? 'copied' : ''}\n`
    if (script.includes('--on-active="$seconds"')) return ''
    if (script.includes('echo disarmed')) return 'disarmed\n'
    if (script.includes('systemctl stop "$1.service"')) {
      for (const step of fake.node('m2').steps.begun.values()) step.state = 'lost'
      return ''
    }
    if (script.includes('systemctl start "$unit"')) return ''
    return undefined
  }
  const ctx = {
    ...fake.ctx,
    hosts: {
      ...fake.ctx.hosts,
      async host(name: string): Promise<Host> {
        if (name !== 'm2') return fake.node(name).host
        return {
          ...host,
          async run(script: string, options: RunScriptOptions): Promise<ScriptResult> {
            await setImmediate() // as a line would, it lets others in between
            options.signal?.throwIfAborted()
            const answer = said(script)
            if (answer === undefined) return host.run(script, options)
            ran.push(
              script.includes('--on-active="$seconds"')
                ? 'arm'
                : script.includes('echo disarmed')
                  ? 'disarm'
                  : script.includes('systemctl stop')
                    ? 'end step'
                    : script.includes('systemctl start "$unit"')
                      ? 'start'
                      : 'look',
            )
            return { exit: 0, stdout: answer, stderr: '' }
          },
        }
      },
    },
  }
  return { ctx, ran }
}

const context = stepContextOf({ run: 'r1', part: 'zookeeper/copy', token: 7 })

test('nothing was begun: absent; a copy beside a running service: in place; a copy beside a stopped one: to be done again', async () => {
  const fake = fakeContext()

  expect(await copyStoppedHandler.probe(action, nodeWhere(fake).ctx, context)).toBe('absent')
  expect(await copyStoppedHandler.probe(action, nodeWhere(fake, { copied: true }).ctx, context)).toBe('in-place')
  expect(await copyStoppedHandler.probe(action, nodeWhere(fake, { copied: true, active: false }).ctx, context)).toBe(
    'absent',
  )
})

test('the timer is armed before the service is stopped, and how long it was down is the evidence', async () => {
  const fake = fakeContext()
  const { ctx, ran } = nodeWhere(fake)
  fake.node('m2').steps.becomes = { exit: 0, output: 'down for 3 s\n' }

  const evidence = await copyStoppedHandler.perform(action, ctx, context)

  expect(evidence).toBe('ZooKeeper on m2 was stopped for 3 s')
  expect(ran).toEqual(['arm'])
  const { script } = fake.node('m2').steps
  expect(script.indexOf('systemctl stop "$unit"')).toBeLessThan(script.indexOf('sh -c "$copyScript"'))
  expect(script.indexOf('sh -c "$copyScript"')).toBeLessThan(script.indexOf('systemctl start "$unit"'))
})

test('a service that somebody started meanwhile makes the copy worth nothing', async () => {
  const fake = fakeContext()
  fake.node('m2').steps.becomes = { exit: 21, output: 'dcos-exhibitor was started by somebody else\ndown for 3 s\n' }

  const copying = copyStoppedHandler.perform(action, nodeWhere(fake).ctx, context)

  await expect(copying).rejects.toThrow(
    'the copy on m2 ended with exit 21: dcos-exhibitor was started by somebody else',
  )
})

test('the close ends a copy that is still at work before it starts the service, and takes the timer back', async () => {
  const fake = fakeContext()
  const { ctx, ran } = nodeWhere(fake)
  fake.node('m2').steps.becomes = { exit: 0, output: '', ends: 'for-ever' }
  const left = new AbortController()
  const copying = copyStoppedHandler.perform(action, ctx, { ...context, signal: left.signal })
  await expect.poll(() => fake.node('m2').steps.begun.size).toBe(1)
  left.abort()
  await copying.catch(() => {})

  const evidence = await startAgainHandler.perform(close, ctx, {
    ...context,
    part: 'zookeeper/start',
    stepsToAwait: [{ part: context.part, attempt: 1 }],
  })

  expect(evidence).toBe('ZooKeeper runs on m2')
  expect(ran).toEqual(['arm', 'end step', 'start', 'disarm'])
})
