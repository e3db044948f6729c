// A suggested command can be pasted into a shell, whatever its path contains.
import { execFileSync } from 'node:child_process'
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openFolderOrArchiveForInspect } from '../../../src/backup/inspect/open.ts'
import { getJournalPath } from '../../../src/engine/journal-file.ts'
import { assertJournalIsPrivate } from '../../../src/runs/journal-owner.ts'
import { scratch } from '../../utils/scratch.ts'

function createOddFolder(): string {
  const folder = join(scratch(), "ann's $HOME; x")
  mkdirSync(folder)
  return folder
}

/** Returns the last word of the first suggestion, as a shell reads it. */
async function readLastWord(refused: Promise<unknown>): Promise<string> {
  const command = await refused.then(
    () => '',
    ({ next }) => String(next[0]).split(':  ').at(-1),
  )
  return execFileSync('sh', ['-c', `for word in ${command}; do :; done; printf %s "$word"`], { encoding: 'utf8' })
}

test('the command that decrypts an archive', async () => {
  const archive = join(createOddFolder(), 'a b.tar.age')
  writeFileSync(archive, '')

  expect(await readLastWord(openFolderOrArchiveForInspect(archive))).toBe(archive)
})

test('the command that makes a journal private', async () => {
  const folder = createOddFolder()
  writeFileSync(getJournalPath(folder), '')
  chmodSync(getJournalPath(folder), 0o666)

  expect(await readLastWord(assertJournalIsPrivate(folder))).toBe(getJournalPath(folder))
})
