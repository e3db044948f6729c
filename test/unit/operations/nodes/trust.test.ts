// A host key is compared before it is replaced.
import { createHmac } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { HostKeyChangedError } from '../../../../src/clients/ssh/errors.ts'
import { findKnownHostKeys, parseKnownHosts, verifyHostKey } from '../../../../src/clients/ssh/known-hosts.ts'
import { formatSshPublicKey, sshKeyFingerprint } from '../../../../src/formats/ssh-key.ts'
import { trustNodeHostKey } from '../../../../src/operations/nodes/trust-node.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ownKey, strangersKey } from '../../../utils/signing.ts'

const [old, fresh, host] = [ownKey.publicKey, strangersKey.publicKey, '127.0.0.11']
const hashed = `|1|${btoa('salt')}|${createHmac('sha1', 'salt').update(host).digest('base64')}`

function reinstalled(...names: readonly string[]) {
  const file = join(scratch(), 'known_hosts')
  writeFileSync(file, names.map(name => `${name} ${formatSshPublicKey(old)}`).join('\n'))
  const { ctx } = fakeContext()
  const changed = new HostKeyChangedError(
    'm1',
    { what: 'changed' },
    { host, port: 22, key: fresh, file, oldIn: [file] },
  )
  return {
    trust: (given?: string) =>
      trustNodeHostKey({ ...ctx, hosts: { ...ctx.hosts, host: () => Promise.reject(changed) } }, 'm1', given),
    verdict: (name: string, key: Buffer) =>
      verifyHostKey(findKnownHostKeys(parseKnownHosts(readFileSync(file, 'utf8'), file), name, 22), key).kind,
  }
}

test.each([[host, '127.0.0.12'], [hashed, '127.0.0.12'], [`${host},127.0.0.12`], ['127.0.0.*']])(
  'the new key replaces the old one of %s, and other hosts keep theirs',
  async (...names) => {
    const { trust, verdict } = reinstalled(...names)

    await trust(`256 ${sshKeyFingerprint(fresh)} root@m1 (ED25519)`)

    expect([verdict(host, fresh), verdict(host, old), verdict('127.0.0.12', old)]).toEqual([
      'known',
      'changed',
      'known',
    ])
  },
)

test.each([undefined, sshKeyFingerprint(old)])('the refusal of %s says which fingerprint is wanted', async given => {
  const error = await reinstalled(host)
    .trust(given)
    .catch(error => error)

  expect(error.next.join()).toContain('that ends with (ED25519)')
})

test.each(['yes', '', sshKeyFingerprint(old)])('the answer "%s" changes nothing', async given => {
  const { trust, verdict } = reinstalled(host)

  await expect(trust(given)).rejects.toMatchObject({ code: 'REFUSED' })

  expect([verdict(host, fresh), verdict(host, old)]).toEqual(['changed', 'known'])
})
