// Backs up the cluster file and the known hosts of this machine.

import { expandTilde } from '../../clients/ssh/identities.ts'
import { routeTo } from '../../clients/ssh/route.ts'
import { sshFiles } from '../../clients/ssh/ssh-files.ts'
import { textOfClusterFile } from '../../cluster/config/load.ts'
import { dialOf } from '../../cluster/context/world.ts'
import { once } from '../../store/bytes.ts'
import type { OpenSource } from './source.ts'

export const clusterFileSource: OpenSource = async ({ file }, { purpose }) => ({
  plain: once(Buffer.from(textOfClusterFile(file))),
  content: () => ({
    kind: 'cluster-file',
    ...(Array.isArray(file.encryption) && { recipients: file.encryption }),
    ...(file.members && { members: file.members.map(({ name, address }) => ({ name, address })) }),
    ...(purpose && { purpose }),
  }),
})

/** Copies whole known_hosts files, so that agents, certificate authorities and revoked keys are included. */
export const knownHostsSource: OpenSource = async ({ file }) => {
  const files = sshFiles()
  const ways = await Promise.all(file.masters.map(master => routeTo(dialOf(file, master), file.ssh, files)))
  const used = ways.flat().flatMap(({ known }) => known.map(({ where }) => where.replace(/:\d+$/, '')))
  const paths = [...new Set([...file.ssh.knownHosts, ...used])]
  const texts = await Promise.all(paths.map(async path => `# ${path}\n${await files.text(expandTilde(path))}\n`))
  return { plain: once(Buffer.from(texts.join(''))), content: () => ({ kind: 'known-hosts', files: paths.length }) }
}
