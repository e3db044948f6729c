// Queries an Exhibitor that requires a client certificate, using the one stored on its master.

import type { ServiceAnswer } from '../../clients/http/service.ts'
import { failureOf, SshConnectionLost, StrangeAnswer } from '../../clients/ssh/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { askOverTlsScript, noCertificate } from '../dcos/exhibitor.ts'

/** Returns true for the errors that plain HTTP gets from a TLS port. */
export const maySpeakTls = (error: unknown): boolean =>
  error instanceof StrangeAnswer || error instanceof SshConnectionLost

/**
 * Returns Exhibitor's response, or undefined if the master has no client certificate.
 * @throws ProtocolError if the certificate is not accepted
 */
export async function askExhibitorOverTls(
  host: Host,
  path: string,
  timeoutMs: number,
): Promise<ServiceAnswer | undefined> {
  const args = [host.address, path, String(timeoutMs / 1000)]
  const ran = await host.run(askOverTlsScript, {
    purpose: 'asking Exhibitor over TLS',
    as: 'root',
    args,
    timeoutMs: timeoutMs + 5_000,
  })
  if (ran.exit === noCertificate) return undefined
  if (ran.exit !== 0)
    throw new StrangeAnswer(host.name, {
      what: `Exhibitor on ${host.name} does not answer over TLS with the certificate that lies there: ${failureOf(ran)}`,
    })
  const end = ran.stdout.lastIndexOf('\n')
  return { status: Number(ran.stdout.slice(end + 1)), headers: {}, body: Buffer.from(ran.stdout.slice(0, end)) }
}
