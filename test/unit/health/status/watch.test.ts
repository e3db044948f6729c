// `dcosctl status --watch` on a fake terminal, with a fake cluster.
// @module-tag slow
import { expect, onTestFinished, test } from 'vitest'
import { watchStatus } from '../../../../src/health/status/watch.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { until } from '../../../lab/deadline.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { fakeTerminal } from '../../cli/progress/fake-terminal.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'

/** A page that is open until the test ends; `quit` is Ctrl-C. */
function openPage() {
  const fake = fakeContext({ store: createDirectoryStore(scratch()), file: { zookeeper: { sessionTimeout: '0.2s' } } })
  const terminal = fakeTerminal(80, 24)
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const ended = watchStatus(fake.ctx, terminal.stream, 0.2, { stop: stop.signal, off: () => {} })
  const shows = (text: RegExp) => until(`${text} on the page`, 10, () => text.test(terminal.lines().join('\n')))
  const quit = () => {
    stop.abort()
    return ended
  }
  return { fake, terminal, shows, quit, ended }
}

test('the page follows the cluster, and says how old a part is that is gone', async () => {
  const { fake, terminal, shows, quit } = openPage()
  await shows(/^m2 .* follower +standby +standby$/m)
  await shows(/^Quorum +ZooKeeper 3 of 3; Mesos 3 of 3$/m)

  fake.leaders({ mesos: 'm2' })
  await shows(/^m2 .* follower +leader +standby$/m)

  for (const name of fake.masters) fake.node(name).reachable = false
  await shows(/^m2 .* follower \? +leader \? +\?$/m)
  await shows(/m1: m1 can't be reached.* \(last answer \d+ s ago\)/)
  await shows(/^Try this:/m)
  expect(terminal.lines().length).toBeLessThanOrEqual(24)

  await quit()
})

test('Ctrl-C gives the terminal back, and answers with the last page', async () => {
  const { terminal, shows, quit } = openPage()
  await shows(/^Apps +1, all healthy$/m)
  expect(terminal.isCursorShown()).toBe(false)

  expect(await quit()).toMatchObject({ json: { apps: { value: { all: 1 } } } })

  expect(terminal.isCursorShown()).toBe(true)
  expect(terminal.written.at(-1)).toMatch(/\[\?1049l$/)
})

test('only lines that changed are written again', async () => {
  const { terminal, shows, quit } = openPage()
  await shows(/^Apps +1, all healthy$/m)
  await shows(/^There is no good backup/m)
  const before = terminal.written.length
  await until('another clock', 10, () => terminal.written.slice(before).some(text => text.includes('UTC')))
  await quit()

  expect(terminal.written.slice(before).join('')).not.toContain('127.0.0.11')
})

test('it ends when its terminal has gone, also without a signal', async () => {
  const { terminal, shows, ended } = openPage()
  await shows(/^Apps +1, all healthy$/m)

  terminal.stream.emit('error', new Error('write EIO'))

  expect(await ended).toBeDefined()
})

test('the page of an ensemble follows its members', async () => {
  const { ctx, member } = fakeEnsemble()
  ctx.file.zookeeper.sessionTimeout = '0.2s'
  const [terminal, stop] = [fakeTerminal(80, 24), new AbortController()]
  onTestFinished(() => stop.abort())
  const shows = (text: RegExp) => until(`${text} on the page`, 10, () => text.test(terminal.lines().join('\n')))
  const ended = watchStatus(ctx, terminal.stream, 0.2, { stop: stop.signal, off: () => {} })
  await shows(/^zk1 .* leader /m)

  member(1).mode = 'follower'
  member(3).mode = 'leader'
  await shows(/^zk3 .* leader /m)

  stop.abort()
  expect(await ended).toMatchObject({ json: { kind: 'zookeeper' } })
})
