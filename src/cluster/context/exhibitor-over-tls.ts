// Queries an Exhibitor that requires a client certificate, using the one stored on its master.

import type { ServiceResponse } from '../../clients/http/service.ts'
import { formatScriptFailureReason, NodeProtocolError, SshConnectionLostError } from '../../clients/ssh/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { exhibitorTlsRequestScript, noClientCertificateExitCode } from '../dcos/exhibitor.ts'

/** Returns true for the errors that plain HTTP gets from a TLS port. */
export const isLikelyTlsPortError = (error: unknown): boolean =>
  error instanceof NodeProtocolError || error instanceof SshConnectionLostError

/**
 * Returns Exhibitor's response, or undefined if the master has no client certificate.
 * @throws NodeProtocolError if the certificate is not accepted
 */
export async function queryExhibitorOverTls(
  host: Host,
  path: string,
  timeoutMs: number,
): Promise<ServiceResponse | undefined> {
  const variables = { address: host.address, path, seconds: timeoutMs / 1000 }
  const ran = await host.run(exhibitorTlsRequestScript, {
    purpose: 'asking Exhibitor over TLS',
    as: 'root',
    variables,
    timeoutMs: timeoutMs + 5_000,
  })
  if (ran.exit === noClientCertificateExitCode) return undefined
  if (ran.exit !== 0)
    throw new NodeProtocolError(host.name, {
      what: `Exhibitor on ${host.name} does not answer over TLS with the certificate that lies there: ${formatScriptFailureReason(ran)}`,
    })
  const end = ran.stdout.lastIndexOf('\n')
  return { status: Number(ran.stdout.slice(end + 1)), headers: {}, body: Buffer.from(ran.stdout.slice(0, end)) }
}
