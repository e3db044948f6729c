// A host without DC/OS is recognized by its addresses, whichever `hostname` it has.
import { expect, test } from 'vitest'
import { nodeStatusScript, parseNodeStatus } from '../../../../src/cluster/dcos/node.ts'
import { zookeeperProcessesScript } from '../../../../src/cluster/ensemble/processes.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from '../../clients/ssh/local-shell.ts'

const coreos = {
  hostname: `echo "hostname: invalid option -- 'I'" >&2; exit 1`,
  ip: `printf '%s\\n' '2: eth0    inet 192.0.2.11/24 brd 192.0.2.255 scope global eth0' '2: eth0    inet6 2001:db8::11/64 scope global'`,
  systemctl: 'exit 3',
}

const printed = async (script: string) =>
  (await (await localShell(scratch(), coreos)).run(script, { purpose: 'a test', runAs: 'login', timeoutMs: 60_000 }))
    .stdout

test('a node of DC/OS tells them without hostname -I', async () => {
  expect(parseNodeStatus(await printed(nodeStatusScript)).addresses).toEqual(['192.0.2.11', '2001:db8::11'])
})

test('and so does the host of a ZooKeeper server', async () => {
  expect((await printed(zookeeperProcessesScript)).split('\n')[0]).toBe('192.0.2.11 2001:db8::11')
})
