// Lets a login choose among the keys of an SSH agent. ssh2's own list hides certificates and security keys.
import { connect } from 'node:net'
import ssh2, { type IdentityCallback, type ParsedKey } from 'ssh2'
import { OperationError } from '../../base/errors.ts'
import { createSshWireReader, encodeSshString } from '../../formats/ssh-wire.ts'

/** Message numbers and the size limit of OpenSSH's agent (authfd.h, authfd.c). */
const requestIdentities = 11
const identitiesAnswer = 12
const maxAnswerBytes = 256 * 1024

/** Takes keys and certificates in SSH wire format, base64. */
type ChooseKeys = (base64AgentKeys: readonly string[]) => ParsedKey[]

export class SelectiveSshAgent extends ssh2.OpenSSHAgent {
  readonly #socketPath: string
  readonly #chooseKeys: ChooseKeys

  constructor(socketPath: string, chooseKeys: ChooseKeys) {
    super(socketPath)
    this.#socketPath = socketPath
    this.#chooseKeys = chooseKeys
  }

  override getIdentities(onIdentities: IdentityCallback<ParsedKey>): void {
    listAgentKeys(this.#socketPath)
      .then(this.#chooseKeys)
      .then(chosenKeys => onIdentities(null, chosenKeys), onIdentities)
  }
}

async function listAgentKeys(socketPath: string): Promise<readonly string[]> {
  // An agent that never answers must not keep the process alive after the login has timed out.
  const connection = connect({ path: socketPath }).unref()
  connection.write(encodeSshString(Uint8Array.of(requestIdentities)))
  let responseBytes = Buffer.alloc(0)
  for await (const chunk of connection) {
    responseBytes = Buffer.concat([responseBytes, chunk])
    if (responseBytes.length > maxAnswerBytes + 4) break
    if (responseBytes.length < 5 || responseBytes.length < 4 + responseBytes.readUInt32BE()) continue
    if (responseBytes[4] !== identitiesAnswer) break
    const identitiesReader = createSshWireReader(responseBytes.subarray(5))
    const base64Keys: string[] = []
    for (let remainingKeyCount = identitiesReader.number(); remainingKeyCount > 0; remainingKeyCount--) {
      base64Keys.push(identitiesReader.string().toString('base64'))
      identitiesReader.string() // The key's comment.
    }
    return base64Keys
  }
  throw new OperationError('it gave no list of keys')
}
