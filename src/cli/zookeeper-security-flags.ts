// The flags of `init` for a secured ZooKeeper. `operations/init/zookeeper-security.ts` turns them into settings.
import { Flags } from '@oclif/core'
import type { ZookeeperSecurityFlags } from '../operations/init/zookeeper-security.ts'

const fileFlag = (flagHelpText: string) => Flags.string({ description: flagHelpText, helpValue: 'FILE' })

export const zookeeperSecurityFlags = {
  tls: Flags.boolean({ description: 'talk TLS to ZooKeeper; every --tls-… flag implies it' }),
  'tls-ca': fileFlag("CA of the servers' certificates, PEM or PKCS #12 (default: the public CAs)"),
  'tls-ca-password-file': fileFlag('file with the password of a PKCS #12 --tls-ca'),
  'tls-cert': fileFlag('client certificate, PEM or PKCS #12'),
  'tls-key': fileFlag('its private key in PEM, unless --tls-cert has it'),
  'tls-key-password-file': fileFlag('file with the password of that key or PKCS #12 file'),
  'tls-server-name': Flags.string({
    description: "name in the servers' certificates (default: each server's own)",
    helpValue: 'NAME',
  }),
  'sasl-user': Flags.string({ description: 'log in to ZooKeeper with SASL DIGEST-MD5', helpValue: 'USER' }),
  'sasl-password-file': fileFlag('file with the password of --sasl-user'),
  'digest-file': fileFlag('file with user:password for znodes with digest ACLs'),
} satisfies Record<keyof ZookeeperSecurityFlags, unknown>
