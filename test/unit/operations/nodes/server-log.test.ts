// The log of a member whose unit runs its container with --rm.
import { expect, test } from 'vitest'
import type { EnsembleMember } from '../../../../src/cluster/config/schema.ts'
import { chooseLogReader } from '../../../../src/operations/nodes/server-log.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from '../../clients/ssh/local-shell.ts'

const withoutUnit = { name: 'zk1', container: { runtime: 'podman', name: 'zk' } } as EnsembleMember
const member = { ...withoutUnit, unit: 'zk.service' }
const gone = `echo 'Error: no such container "zk"' >&2; exit 125`
const running = '[ "$1" = inspect ] || echo 2020-01-01T00:00:00Z serving'
/** As in systemd 219, a time has no fraction. */
const journalctl = `case $* in
  *--since=@*.*) echo 'Failed to parse timestamp' >&2; exit 1 ;;
  *--unit=zk.service*) echo '{"__REALTIME_TIMESTAMP":"1","__CURSOR":"c1","MESSAGE":"crashed"}' ;;
esac`

const read = async (of: EnsembleMember, podman: string, from: string) =>
  chooseLogReader(of, undefined)(await localShell(scratch(), { podman, journalctl }), from)

test("while there is a container, its log is read, and the node's time is in microseconds", async () => {
  const before = Date.now()
  const { entries, upTo } = await read(member, running, '--since=-60s')

  expect(entries).toMatchObject([{ text: 'serving' }])
  expect(upTo / 1000).toSatisfy(milliseconds => milliseconds >= before && milliseconds <= Date.now() + 1)
})

test.each(['--since=-60s', '--since=@1700000000.000001'])("without one, the unit's journal is: %s", async from => {
  expect(await read(member, gone, from)).toMatchObject({ entries: [{ text: 'crashed' }], next: '--after-cursor=c1' })
})

test('whoever follows the journal stays there when a container is back', async () => {
  expect((await read(member, running, '--after-cursor=c0')).entries).toMatchObject([{ text: 'crashed' }])
})

test('without a unit, a missing container is an error', async () => {
  await expect(read(withoutUnit, gone, '--since=-60s')).rejects.toThrow('exit 125: Error: no such container')
})
