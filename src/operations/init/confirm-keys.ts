// Asks whether to trust new host keys, as ssh does.

import { DcosctlError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { promptUser } from '../../cli/prompt-user.ts'
import type { OfferedHostKey } from '../../clients/ssh/errors.ts'
import { formatKnownHostsName, getSshKeyType } from '../../clients/ssh/known-hosts.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'

/**
 * Prompts for the host keys. Typing a fingerprint confirms that key; `yes` confirms all.
 * @throws DcosctlError REFUSED
 */
export async function confirmHostKeys(keys: readonly OfferedHostKey[], log: (text: string) => void): Promise<void> {
  const state = 'No cluster file was written.'
  log('These hosts are not in your known_hosts files yet:')
  for (const { host, port, key } of keys.toSorted((a, b) => compareNamesNaturally(a.host, b.host)))
    log(`  ${formatKnownHostsName(host, port)}  ${getSshKeyType(key.toString('base64'))}  ${sshKeyFingerprint(key)}`)
  if (!process.stdin.isTTY) {
    throw new DcosctlError('REFUSED', {
      what: 'New host keys need your confirmation, and there is no terminal to ask on.',
      state,
      next: ['run the command on a terminal', suggest`or pass a file that contains them:  --known-hosts FILE`],
    })
  }
  const unconfirmed = new Set(keys.map(({ key }) => sshKeyFingerprint(key)))
  let question = 'Do you trust these keys (yes/no/[fingerprint])? '
  while (unconfirmed.size > 0) {
    const answer = await promptUser(question)
    if (answer?.toLowerCase() === 'yes') return
    if (!answer || answer.toLowerCase() === 'no')
      throw new DcosctlError('REFUSED', { what: 'You did not confirm the host keys.', state })
    question = "Please type 'yes', 'no' or the fingerprint: "
    if (unconfirmed.delete(answer)) question = `That one matches, ${unconfirmed.size} to go. ${question}`
    else if (answer.startsWith('SHA256:')) log('None of the unconfirmed keys has that fingerprint.')
  }
}
