// @module-tag heavy
// The hosts of the `large-cluster` bench keep up with what dcosctl asks.
import { expect, test } from 'vitest'
import { withVariables } from '../../src/base/shell/script.ts'
import { buildScriptPayload } from '../../src/clients/ssh/framing.ts'
import { nodeStatusScript } from '../../src/cluster/dcos/node.ts'
import { unless } from '../utils/needs.ts'
import { largeClusterUnavailable, measureLargeCluster } from './large-cluster.ts'
import { simulateCluster } from './large-cluster-answers.ts'
import { parseScriptBody } from './received-script.ts'

// On a large cluster, answers that a command has kept expire while it runs, and it asks again in other ways.
test(
  'every command does its whole work on 60 agents that are listed as late as 10,000',
  unless(largeClusterUnavailable),
  async () => {
    expect((await measureLargeCluster(60, 600)).size).toBe(3)
  },
)

test('a script is known in the form in which it is sent', () => {
  const [token, args] = ['0123abcd', ["it's", 'two\nlines', '']]
  const payload = buildScriptPayload(token, withVariables(nodeStatusScript, { a: "it's\n" }), args)

  const received = parseScriptBody(String(payload).replace(/.*\n/, ''))

  expect(received).toEqual({ name: 'nodeStatusScript', script: nodeStatusScript, variables: { a: "it's\n" }, args })
})

test('what they were not taught gets no answer', async () => {
  const { fake, answerScript, answerRequest } = simulateCluster(10)
  const m1 = fake.node('m1')

  await expect(answerScript(m1, { name: 'newScript', script: 'uname', variables: {}, args: [] })).rejects.toThrow(
    'newScript',
  )
  await expect(answerScript(m1, { name: undefined, script: 'df -Pk /', variables: {}, args: [] })).rejects.toThrow(
    'df -Pk /',
  )
  await expect(answerRequest(m1, 5050, 'GET', '/new')).rejects.toThrow('GET 5050 /new')
})
