// Keeps certificates for the masters' old addresses off their new machines.
import { refusedError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import type { NodeName } from '../../plan/types.ts'
import type { BackedUpMaster } from './backup-data.ts'

/**
 * Returns true if the file has a certificate for this IPv4 address. It looks for the bytes of that alternative name
 * (RFC 5280, GeneralName), which also finds it in a Java key store: that encrypts only the keys.
 */
export function hasCertificateFor(file: Buffer, ipv4Address: string): boolean {
  const name = Buffer.from([0x87, 4, ...ipv4Address.split('.').map(Number)])
  const pemCerts = [...file.toString('latin1').matchAll(/-----BEGIN CERTIFICATE-----([^-]*)/g)]
  return [file, ...pemCerts.map(([, base64 = '']) => Buffer.from(base64, 'base64'))].some(bytes => bytes.includes(name))
}

/** Prints a line for each file: its bytes in base64, or nothing if it is missing. */
const readFilesScript = 'for file; do [ ! -f "$file" ] || head -c 1048576 "$file" | base64 -w 0; echo; done'

/**
 * Returns the masters on which the operator has put new certificates in place of the backup's.
 * @throws DcosctlError REFUSED if a master would get a certificate that names only a former address
 */
export async function requireNewCertificates(
  ctx: ClusterContext,
  backedUpMasters: readonly BackedUpMaster[],
  formerAddresses: readonly string[],
): Promise<readonly NodeName[]> {
  // A new machine may also have got the old address of another master.
  const old = [...formerAddresses, ...ctx.file.masters.map(({ address }) => address)]
  const certFindingsPerMaster = await Promise.all(
    ctx.file.masters.map(async ({ name, address }) => {
      const files = backedUpMasters.find(({ node }) => node === name)?.files ?? []
      // Masters that have only swapped their addresses leave no former one.
      const mayHaveMoved = formerAddresses.length > 0 || !files.some(({ bytes }) => hasCertificateFor(bytes, address))
      const paths = (mayHaveMoved ? files : [])
        .filter(({ bytes }) => old.some(each => hasCertificateFor(bytes, each)) && !hasCertificateFor(bytes, address))
        .map(({ path }) => `/${path}`)
      const sshOptions = { purpose: 'reading its certificates', args: paths, timeoutMs: 30_000 }
      const lines = paths.length > 0 ? (await runAsRootOnNode(ctx, name, readFilesScript, sshOptions)).split('\n') : []
      const missing = paths.filter((_, index) => !hasCertificateFor(Buffer.from(lines[index] ?? '', 'base64'), address))
      return { name, address, paths, missing }
    }),
  )
  const mastersLackingCerts = certFindingsPerMaster.filter(({ missing }) => missing.length > 0)
  if (mastersLackingCerts.length > 0)
    throw refusedError(
      [
        'Certificates in the backup name the old addresses, so the masters would not trust each other.',
        ...mastersLackingCerts.map(
          ({ name, address, missing }) => `${name} needs new ones for ${address}: ${formatShortList(missing)}.`,
        ),
      ],
      'issue them, and put them at those paths with their keys and trust stores; the recovery keeps what it finds there',
    )
  return certFindingsPerMaster.flatMap(({ name, paths }) => (paths.length > 0 ? [name] : []))
}
