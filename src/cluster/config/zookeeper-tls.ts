// Loads the files that `zookeeper.tls` names: PEM or PKCS #12, told apart by their content.

import { X509Certificate } from 'node:crypto'
import type { SecureContext, SecureContextOptions } from 'node:tls'
import { type DcosctlError, errorMessage, hasErrorCode, usageError } from '../../base/errors.ts'
import { readSmallFileBytes } from '../../base/files/small-file.ts'
import { decodeText } from '../../base/files/text-file.ts'
import { shellQuoteIfNeeded } from '../../base/text/shell-quote.ts'
import { expandTilde } from '../../clients/ssh/identities.ts'
import { Pkcs12Error, readPkcs12Certificates } from '../../formats/pkcs12.ts'
import type { SecretSource, ZookeeperTlsSettings } from './schema.ts'
import { readSecret } from './secret-source.ts'

const maxFileBytes = 4 * 1024 * 1024

const fileKeys = {
  ca: { flag: '--tls-ca', password: 'zookeeper.tls.caPassword, or --tls-ca-password-file' },
  cert: { flag: '--tls-cert', password: 'zookeeper.tls.keyPassword, or --tls-key-password-file' },
  key: { flag: '--tls-key', password: 'zookeeper.tls.keyPassword, or --tls-key-password-file' },
} as const

interface TlsFile {
  readonly key: keyof typeof fileKeys
  readonly path: string
  readonly bytes: Buffer
  /** Undefined for PKCS #12. */
  readonly pem: string | undefined
}

const unusableError = ({ key, path }: Pick<TlsFile, 'key' | 'path'>, why: string, ...next: readonly string[]) =>
  usageError(`${path} can't be used as zookeeper.tls.${key} (${fileKeys[key].flag}): ${why}.`, ...next)

const passwordError = (file: TlsFile): DcosctlError =>
  unusableError(file, 'its password is missing or wrong', `set ${fileKeys[file.key].password}`)

function oldCipherError(file: TlsFile): DcosctlError {
  const [what, to] = file.key === 'ca' ? ['-nokeys', 'ca.pem'] : ['-aes256', 'client.pem']
  return unusableError(
    file,
    'it is encrypted with an outdated cipher, such as RC2',
    `convert it to PEM:  openssl pkcs12 -legacy ${what} -in ${shellQuoteIfNeeded(file.path)} -out ${to}`,
  )
}

/** The first four bytes of Java's own key stores. */
const javaStoreTypes = new Map([
  ['feedfeed', 'JKS'],
  ['cececece', 'JCEKS'],
])

async function readTlsFile(key: TlsFile['key'], path: string): Promise<TlsFile> {
  const bytes = await readSmallFileBytes(expandTilde(path), maxFileBytes).catch((error: unknown) => {
    throw unusableError({ key, path }, errorMessage(error))
  })
  const type = javaStoreTypes.get(bytes.subarray(0, 4).toString('hex'))
  if (type) {
    const [from, to] = [path, `${path.replace(/\.(jks|jceks)$/i, '')}.p12`].map(name => shellQuoteIfNeeded(name))
    throw unusableError(
      { key, path },
      `it is a ${type} file, and dcosctl reads PEM and PKCS #12`,
      `convert it:  keytool -importkeystore -srckeystore ${from} -srcstoretype ${type} -destkeystore ${to} -deststoretype PKCS12`,
    )
  }
  const { text } = decodeText(bytes)
  if (text.includes('-----BEGIN ')) return { key, path, bytes, pem: text }
  if (bytes[0] === 0x30) return { key, path, bytes, pem: undefined }
  throw unusableError({ key, path }, 'it is neither PEM nor PKCS #12')
}

function listCertificates(file: TlsFile, password: string | undefined): readonly string[] {
  let found: readonly string[]
  try {
    found =
      file.pem === undefined
        ? readPkcs12Certificates(file.bytes, password ?? '')
        : (file.pem.match(/-----BEGIN CERTIFICATE-----[\w\s+/=]*-----END CERTIFICATE-----/g) ?? []).map(text =>
            new X509Certificate(text).toString(),
          )
  } catch (error) {
    if (!(error instanceof Pkcs12Error)) throw unusableError(file, 'a certificate in it is damaged')
    if (error.reason === 'damaged') throw unusableError(file, 'it is damaged, or neither PEM nor PKCS #12')
    throw error.reason === 'password' ? passwordError(file) : oldCipherError(file)
  }
  if (found.length === 0) throw unusableError(file, 'it has no certificate')
  return found
}

function explainKeyFailure(error: unknown, file: TlsFile): DcosctlError {
  const message = errorMessage(error)
  if (/mac verify failure|bad decrypt|bad password|interrupted or cancelled/i.test(message)) return passwordError(file)
  if (hasErrorCode(error, 'ERR_CRYPTO_UNSUPPORTED_OPERATION')) return oldCipherError(file)
  if (/key values mismatch|different key types/i.test(message))
    return unusableError(file, 'its key does not belong to the certificate')
  return unusableError(file, `its key can't be loaded (${message})`)
}

async function createContext(settings: ZookeeperTlsSettings, environment: NodeJS.ProcessEnv): Promise<SecureContext> {
  const { createSecureContext } = await import('node:tls')
  const readPassword = async (key: string, source: SecretSource | undefined) =>
    source && (await readSecret(`zookeeper.tls.${key}`, source, environment)).reveal()
  const options: SecureContextOptions = { minVersion: 'TLSv1.2' }
  if (settings.ca !== undefined) {
    const password = await readPassword('caPassword', settings.caPassword)
    options.ca = [...listCertificates(await readTlsFile('ca', settings.ca), password)]
  }
  if (settings.cert === undefined) return createSecureContext(options)
  const cert = await readTlsFile('cert', settings.cert)
  const key = settings.key === undefined ? cert : await readTlsFile('key', settings.key)
  if (key !== cert && cert.pem === undefined)
    throw unusableError(key, `${cert.path} is a PKCS #12 file, which has its own key`, 'leave it out')
  if (cert.pem !== undefined && !key.pem?.includes('PRIVATE KEY-----'))
    throw unusableError(key, 'it has no private key in PEM', 'name the key:  zookeeper.tls.key, or --tls-key')
  const identity =
    key.pem === undefined ? { pfx: cert.bytes } : { cert: listCertificates(cert, undefined).join(''), key: key.pem }
  const passphrase = (await readPassword('keyPassword', settings.keyPassword)) ?? ''
  try {
    return createSecureContext({ ...options, ...identity, passphrase })
  } catch (error) {
    throw explainKeyFailure(error, key)
  }
}

const contexts = new WeakMap<ZookeeperTlsSettings, Promise<SecureContext>>()

/**
 * Returns whom to trust, and the client's certificate. The files are read once.
 * @throws DcosctlError USAGE
 */
export function loadZookeeperTlsContext(
  settings: ZookeeperTlsSettings,
  environment: NodeJS.ProcessEnv,
): Promise<SecureContext> {
  const context = contexts.get(settings) ?? createContext(settings, environment)
  contexts.set(settings, context)
  return context
}
