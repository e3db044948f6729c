// A real ZooKeeper server with a plain port, a port for mutual TLS, and SASL users.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makeCertificate } from '../../../utils/certificates.ts'
import { freePort } from '../../../utils/free-ports.ts'
import { notInstalled } from '../../../utils/needs.ts'
import { ensembleUnavailable, startEnsemble } from './ensemble.ts'

export const securedUnavailable = ensembleUnavailable ?? notInstalled(['openssl', 'keytool'])

export const saslPasswords = { kafka: 'sasl-secret-1', latin: 'grüße', wide: 'пароль' }

export async function startSecuredServer(folder: string, settings: readonly string[] = []) {
  const ca = makeCertificate(folder, 'ca')
  const server = makeCertificate(folder, 'server', ca, 'DNS:zk1.example.com')
  const client = makeCertificate(folder, 'client', ca)
  const users = Object.entries(saslPasswords).map(([user, password]) => `user_${user}="${password}"`)
  const jaas = join(folder, 'jaas.conf')
  writeFileSync(jaas, `Server { org.apache.zookeeper.server.auth.DigestLoginModule required ${users.join(' ')}; };`)
  const securePort = await freePort()
  const ensemble = await startEnsemble({
    members: 1,
    tickTime: 2000,
    jvmFlags: [`-Djava.security.auth.login.config=${jaas}`],
    settings: [
      'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
      `secureClientPort=${securePort}`,
      'secureClientPortAddress=127.0.0.1',
      `ssl.keyStore.location=${server.both}`,
      `ssl.trustStore.location=${ca.cert}`,
      'ssl.trustStore.type=PEM',
      'ssl.enabledProtocols=TLSv1.2,TLSv1.3',
      'ssl.protocol=TLSv1.3',
      'ssl.ciphersuites=TLS_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
      'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
      ...settings,
    ],
  })
  return { ensemble, ca, client, securePort, plainPort: ensemble.members[0]?.port ?? 0 }
}
