// Prints the end of each node's journal when a test fails. A lab ends with its tests, and a rare fault may not come again.
import { afterEach } from 'vitest'
import { errorMessage } from '../../src/base/errors.ts'
import { type Lab, listOwnLabs } from './lab.ts'

const lineCount = 150
const aboutLogins = String.raw` (sshd|sudo|systemd-logind)\[|session-[0-9]+\.scope|user-(runtime-dir|[0-9]+)`

async function readJournal(lab: Lab, node: string): Promise<string> {
  const script = `journalctl -o short-precise | grep -vE '${aboutLogins}' | tail -n ${lineCount} | cut -c 1-300`
  const text = await lab
    .node(node)
    .exec(script, { timeout: 10 })
    .then(({ stdout, stderr }) => stdout + stderr, errorMessage)
  return `--- The journal of ${node}, without logins\n${text.trimEnd()}`
}

afterEach(async ({ task }) => {
  if (task.result?.state !== 'fail') return
  const journals = listOwnLabs().flatMap(lab => lab.description.nodes.map(({ name }) => readJournal(lab, name)))
  if (journals.length > 0) console.error((await Promise.all(journals)).join('\n'))
})
