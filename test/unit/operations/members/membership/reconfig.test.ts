// What a reconfig sends, given the list that ZooKeeper runs with.
import { expect, test, vi } from 'vitest'
import { opCodes } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { withBatchClient } from '../../../../../src/cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { reconfigHandler } from '../../../../../src/operations/members/membership/reconfig.ts'
import { stepContextOf } from '../../../../utils/contexts.ts'
import { server } from './quorum-model.ts'

vi.mock('../../../../../src/cluster/discovery/zookeeper/zookeeper-batch-client.ts')

/** Returns the list that ZooKeeper runs with after server 3 was to be removed from `lines`. */
async function removeThird(lines: readonly string[]) {
  let config = `${lines.join('\n')}\nversion=100000000`
  const writer = {
    buffer: () => writer,
    long: () => writer,
    string(newList: string) {
      config = newList.replaceAll(',', '\n')
      return writer
    },
  }
  const client = {
    sync: async () => {},
    async call(opCode: number, _purpose: string, write: (to: typeof writer) => void) {
      if (opCode === opCodes.reconfig) write(writer)
      return { buffer: () => Buffer.from(config) }
    },
  }
  vi.mocked(withBatchClient).mockImplementation((_ctx, use) => use(client as never))
  const [from, to] = [[1, 2, 3].map(id => server(id)), [1, 2].map(id => server(id))]
  const action = { type: 'reconfig', nodes: from.map(({ name }) => name), from, to } as const

  const error = await reconfigHandler.perform(action, {} as never, stepContextOf()).then(() => undefined, String)
  return { config, error }
}

test('the servers that stay keep their client ports, also if the plan does not know them', async () => {
  const { config, error } = await removeThird([
    'server.1=zk1:2888:3888:participant;0.0.0.0:2181;0.0.0.0:2281',
    'server.2=zk2:2888:3888:participant;;zk2:2281',
    'server.3=zk3:2888:3888:participant;0.0.0.0:2181',
  ])

  expect(error).toBeUndefined()
  expect(config).toMatch(/^server.1=\S+:3888;0.0.0.0:2181;0.0.0.0:2281\nserver.2=\S+:3888;;zk2:2281$/)
})

test.each(['server.1=zk1:2888:3888:participant:zone-a;2181', 'server.1=zk1:2888:3888\nzone.1=a'])(
  'nothing is sent beside %j',
  async first => {
    const { config, error } = await removeThird([first, 'server.2=zk2:2888:3888', 'server.3=zk3:2888:3888'])

    expect(error).toContain("dcosctl can't carry over")
    expect(config).toContain('server.3')
  },
)
