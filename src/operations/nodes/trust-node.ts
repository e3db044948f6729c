// `node trust`: saves a node's new host key, but only if it matches the fingerprint that the operator supplies.
import { refused } from '../../base/errors.ts'
import { askPerson } from '../../cli/ask-person.ts'
import { HostKeyChanged, showHostKeys } from '../../clients/ssh/errors.ts'
import { keyType } from '../../clients/ssh/known-hosts.ts'
import { replaceHostKey } from '../../clients/ssh/replace-host-key.ts'
import { bootstrapName, type World } from '../../cluster/context/world.ts'
import { fingerprint } from '../../formats/ssh-key.ts'
import { chooseNodes } from './choose-nodes.ts'

export interface TrustedKey {
  readonly node: string
  /** The saved key, or null if the node's key has not changed. */
  readonly saved: { readonly fingerprint: string; readonly file: string } | null
}

/**
 * Verifies and saves a changed host key. Nothing is sent to the machine until then.
 * @throws DcosctlError REFUSED
 */
export async function trustNode(world: World, name: string, given: string | undefined): Promise<TrustedKey> {
  const [node = name] = name === bootstrapName ? [] : await chooseNodes(world, { names: [name] })
  const offered = await world.hosts.host(node).then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof HostKeyChanged && error.offered && error.node === node) return error.offered
      throw error
    },
  )
  if (!offered) return { node, saved: null }
  const how = `on the console of ${node}, or by whoever installed it:  ${showHostKeys}`
  if (given === undefined && !process.stdin.isTTY)
    throw refused(
      `The new key of ${node} has to be compared first.`,
      `have it read ${how}`,
      'then add:  --fingerprint SHA256:…',
    )
  const known =
    given ?? (await askPerson(`Have its fingerprints read ${how}\nPaste its ${keyName(offered.key)} fingerprint: `))
  if (!known?.split(/\s+/).includes(fingerprint(offered.key)))
    throw refused(
      `That is not the ${keyName(offered.key)} key of the machine that answers as ${node}.`,
      `if you copied it right, find out which machine has the address ${offered.host}`,
    )
  await replaceHostKey(offered)
  return { node, saved: { fingerprint: fingerprint(offered.key), file: offered.file } }
}

/** Returns the key type as ssh-keygen prints it, such as `ED25519`. */
const keyName = (key: Buffer): string =>
  keyType(key.toString('base64'))
    .replace(/^ssh-|-sha2.*/, '')
    .toUpperCase()
