// Asks an Exhibitor that wants a client's certificate, with the one that lies on its master.

import type { ServiceAnswer } from '../../clients/http/service.ts'
import { failureOf, SshConnectionLost, StrangeAnswer } from '../../clients/ssh/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { askOverTlsScript, noCertificate } from '../dcos/exhibitor.ts'

/** How plain HTTP fails on a port that speaks TLS. */
export const maySpeakTls = (error: unknown): boolean =>
  error instanceof StrangeAnswer || error instanceof SshConnectionLost

/** Undefined if the master has no certificate for it. @throws StrangeAnswer if it is not accepted */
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
