// Reads OpenSSH's user certificates (PROTOCOL.certkeys). Their signature is for the server to check.
import { createSshWireReader, encodeSshString } from './ssh-wire.ts'

export const certificateSuffix = '-cert-v01@openssh.com'

export interface SshCertificate {
  /** The certificate, and the key that it is for, in SSH wire format, base64. */
  readonly base64: string
  readonly publicKey: string
  /** The users or roles that it is for. */
  readonly principals: readonly string[]
  readonly startMs: number
  readonly endMs: number
}

const userCertificate = 1
/** "Forever" is later than a Date can be. */
const latestMs = 8.64e15

/** Returns undefined for anything but a user's certificate for an ed25519, ECDSA or RSA key. */
export function parseSshCertificate(base64: string): SshCertificate | undefined {
  const reader = createSshWireReader(Buffer.from(base64, 'base64'))
  const readTime = () => Math.min(Number(reader.bytes(8).readBigUInt64BE()) * 1000, latestMs)
  try {
    const [, type] =
      /^(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp\d+)-cert-v01@openssh\.com$/.exec(`${reader.string()}`) ?? []
    if (!type) return undefined
    reader.string() // The nonce.
    const keyFields = [type, reader.string(), ...(type === 'ssh-ed25519' ? [] : [reader.string()])]
    reader.bytes(8) // The serial number.
    if (reader.number() !== userCertificate) return undefined
    reader.string() // The name for the server's log.
    const principals: string[] = []
    for (const names = createSshWireReader(reader.string()); !names.atEnd();) principals.push(`${names.string()}`)
    const publicKey = Buffer.concat(keyFields.map(encodeSshString)).toString('base64')
    return { base64, publicKey, principals, startMs: readTime(), endMs: readTime() }
  } catch {
    return undefined
  }
}
