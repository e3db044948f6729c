// What is asked of an agent right before its turn.
import { expect, onTestFinished, test, vi } from 'vitest'
import { hostsReadyCheck } from '../../../src/cluster/gates/nodes/hosts-ready.ts'
import { healthyBeforeTurnCheck } from '../../../src/runs/rollout/still-healthy-gates.ts'
import { gateContextOf } from '../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'

const { signal } = new AbortController()
const upgrade = { dropped: new Set(), held: new Set(), plan: { madeFrom: { command: 'upgrade' } } } as never
const ask = ({ ctx }: FakeContext) =>
  healthyBeforeTurnCheck({ type: 'healthy-before-turn', node: 'a1' }, ctx, gateContextOf({ signal, run: upgrade }))

test('its host is inspected again once the first checks are ten minutes old', async () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  onTestFinished(() => now.mockRestore())
  const fake = fakeContext()
  const first = await hostsReadyCheck(
    { type: 'hosts-ready', masters: ['m1', 'm2', 'm3'] },
    fake.ctx,
    gateContextOf({ signal }),
  )
  expect(first.passed).toBe(true)
  fake.node('a1').swap = 'install_progress'

  now.mockReturnValue(599_000)
  expect(await ask(fake)).toMatchObject({ passed: true })
  now.mockReturnValue(600_000)
  expect(await ask(fake)).toMatchObject({ passed: false, observed: expect.stringContaining('packages') })
})

test('for a stopped service, the advice starts it', async () => {
  const fake = fakeContext()
  fake.node('a1').checks['node-poststart'] =
    '{"status":1,"checks":{"components_agent":{"status":1,"output":"component DC/OS Net has health status 1"}}}'

  expect(String((await ask(fake)).suggestion)).toContain(
    "dcosctl node exec a1 --sudo -- 'journalctl -n 30 -b -p warning; systemctl start --no-block dcos.target'",
  )
})
