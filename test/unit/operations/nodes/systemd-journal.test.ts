// The script that reads a journal, against a journalctl that orders and cuts as systemd 219 and 252 do.
// @module-tag slow
import { expect, test } from 'vitest'
import {
  buildJournalctlSinceFlag,
  maxJournalEntriesPerRead,
  readNodeJournal,
} from '../../../../src/operations/nodes/systemd-journal.ts'
import { scratch } from '../../../utils/scratch.ts'
import { localShell } from '../../clients/ssh/local-shell.ts'

/** Entries are numbered from 1. With --since or a cursor, -n keeps the first ones. */
const journalctl = (entries: number) => `first=1 order=cat lines=${entries}
while [ $# -gt 0 ]; do
  case $1 in
    --output-fields=*) echo "journalctl: unrecognized option '$1'" >&2; exit 1 ;;
    --after-cursor=*) first=$((\${1#*=} + 1)) ;;
    --reverse) order=tac ;;
    -n) lines=$2 ;;
  esac
  shift
done
seq $first ${entries} | $order | head -n $lines | sed 's/.*/{"__REALTIME_TIMESTAMP":"&","__CURSOR":"&","MESSAGE":"&"}/'`

const read = async (script: string, from: string) =>
  readNodeJournal(await localShell(scratch(), { journalctl: script }), 'mesos-master', from)

test('of too many entries, the newest are kept, oldest first', async () => {
  const { entries, cut, next } = await read(journalctl(maxJournalEntriesPerRead + 5000), buildJournalctlSinceFlag(600))

  expect([entries[0]?.text, entries.length, cut]).toEqual(['5001', maxJournalEntriesPerRead, true])
  expect(next).toBe(`--after-cursor=${maxJournalEntriesPerRead + 5000}`)
})

test('behind a cursor nothing is left out: the rest comes with the next read', async () => {
  const { entries, cut, next } = await read(journalctl(maxJournalEntriesPerRead + 5000), '--after-cursor=10')

  expect([entries[0]?.text, cut, next]).toEqual(['11', false, `--after-cursor=${maxJournalEntriesPerRead + 10}`])
})

test('a journalctl that fails is an error, not an empty journal', async () => {
  await expect(read('echo "No journal files were opened" >&2; exit 1', buildJournalctlSinceFlag(600))).rejects.toThrow(
    'No journal files were opened',
  )
})
