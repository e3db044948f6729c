// Logs in with SSH certificates, which ssh2 does not know. This uses its internals, so its version is pinned.
import type { ParsedKey } from 'ssh2'
// @ts-expect-error: ssh2 has no types for its internals.
import ssh2Internals from 'ssh2/lib/protocol/utils.js'
import { formatShortList, formatUtcMinute } from '../../base/text/format.ts'
import { certificateSuffix, parseSshCertificate, type SshCertificate } from '../../formats/ssh-certificate.ts'
import { encodeSshString } from '../../formats/ssh-wire.ts'
import { expandTilde, readPublicKey } from './identities.ts'

export interface LoginCertificate extends SshCertificate {
  /** Its file, or `the agent`. */
  readonly place: string
}

export function toLoginCertificates(base64: string, place: string): readonly LoginCertificate[] {
  const certificate = parseSshCertificate(base64)
  return certificate ? [{ ...certificate, place }] : []
}

/** Never cache the result: a certificate may be renewed during a run. */
export async function readCertificates(files: readonly string[]): Promise<readonly LoginCertificate[]> {
  const read = async (file: string) => toLoginCertificates((await readPublicKey(expandTilde(file))) ?? '', file)
  return (await Promise.all([...new Set(files)].map(read))).flat()
}

export const hasExpired = ({ endMs }: SshCertificate): boolean => endMs <= Date.now()

export const renewCertificateAdvice = 'renew your SSH certificate'

export const describeCertificateEnd = (certificate: LoginCertificate): string =>
  `SSH certificate in ${certificate.place} ${hasExpired(certificate) ? 'expired' : 'expires'} at ${formatUtcMinute(certificate.endMs)}`

/** The server gives no reason, so this says what the certificate itself shows. */
export function explainRefusedCertificate(certificate: LoginCertificate, user: string): string {
  const { place, principals, startMs } = certificate
  if (hasExpired(certificate)) return `the ${describeCertificateEnd(certificate)}`
  const subject = `the SSH certificate in ${place}`
  if (startMs > Date.now()) return `${subject} is not valid before ${formatUtcMinute(startMs)}`
  if (principals.length === 0 || principals.includes(user)) return `${subject} was not accepted`
  return `${subject} is not for this user, but for ${formatShortList(principals)}`
}

/** What ssh2 takes for a plain key. */
export type OfferedKey = ParsedKey & { readonly certificate?: LoginCertificate; readonly hasOldName?: boolean }

/**
 * Returns the offers of a certificate. One for RSA has two: before OpenSSH 7.8 it is called `ssh-rsa-cert…` whatever
 * the signature's hash, and since 8.8 that name is refused.
 * @param agentKey what the agent is asked to sign with. It may hold the certificate without the bare key
 */
export const withCertificate = (key: ParsedKey, certificate: LoginCertificate, agentKey?: string): OfferedKey[] =>
  (key.type === 'ssh-rsa' ? [false, true] : [false]).map(hasOldName =>
    Object.assign(Object.create(key), {
      certificate,
      hasOldName,
      getPublicSSH: () => Buffer.from(agentKey ?? certificate.publicKey, 'base64'),
    }),
  )

type Sign = (data: Buffer, onSigned: (signature: Buffer) => void) => void

export interface Ssh2Protocol {
  authPK(user: string, key: OfferedKey, algorithm?: string, sign?: Sign): void
  readonly _kex: { readonly sessionID: Buffer }
  readonly _authsQueue: string[]
  readonly _packetRW: { write: { allocStart: number; alloc(size: number): Buffer; finalize(packet: Buffer): Buffer } }
}

const { sendPacket, convertSignature } = ssh2Internals as {
  sendPacket(protocol: Ssh2Protocol, packet: Buffer): void
  convertSignature(signature: Buffer, keyType: string): Buffer
}
const userAuthRequest = 50

/**
 * ssh2 writes one algorithm's name both before the key and into the signature, but with a certificate the two differ. So
 * that request (RFC 4252, 7) is built here.
 * @param onOffer is called before each request, also for a plain key
 */
export function allowCertificates(protocol: Ssh2Protocol, onOffer: (certificate?: LoginCertificate) => void): void {
  const offerPlainKey = protocol.authPK.bind(protocol)
  const send = (payload: Buffer) => {
    const writer = protocol._packetRW.write
    const packet = writer.alloc(payload.length)
    packet.set(payload, writer.allocStart)
    protocol._authsQueue.push('publickey')
    sendPacket(protocol, writer.finalize(packet))
  }
  protocol.authPK = (user, key, algorithm = key.type, sign) => {
    onOffer(key.certificate)
    if (!key.certificate) return offerPlainKey(user, key, algorithm, sign)
    const request = Buffer.concat([
      Uint8Array.of(userAuthRequest),
      ...[user, 'ssh-connection', 'publickey'].map(encodeSshString),
      Uint8Array.of(sign ? 1 : 0),
      encodeSshString((key.hasOldName ? key.type : algorithm) + certificateSuffix),
      encodeSshString(Buffer.from(key.certificate.base64, 'base64')),
    ])
    if (!sign) return send(request)
    sign(Buffer.concat([encodeSshString(protocol._kex.sessionID), request]), signature => {
      const namedSignature = Buffer.concat([algorithm, convertSignature(signature, key.type)].map(encodeSshString))
      send(Buffer.concat([request, encodeSshString(namedSignature)]))
    })
  }
}
