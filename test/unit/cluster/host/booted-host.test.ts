// @module-tag slow
// A host that has booted into its state passes the check of its next boot. The real scripts run on a folder.
import { statSync } from 'node:fs'
import { expect, test } from 'vitest'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { parseKeyValues } from '../../../../src/cluster/dcos/key-values.ts'
import { judgeNextBoot, nextBootScript, suggestMovingData } from '../../../../src/cluster/host/next-boot.ts'
import { fakeHost } from './fake-host.ts'

const toPeer = { sourceIp: '10.0.0.2', destinationIp: '10.0.0.1', port: 3888 }

/** `bootEnd` is a day: the host's files are older or newer than that. */
function judge(jobs: readonly string[], files: Record<string, string>, bootEnd = '2200-01-01'): string | undefined {
  const { root, write, prints, run } = fakeHost({
    'bin/df': '',
    'bin/sshd': '',
    'bin/findmnt': '',
    'bin/id': '#!/bin/sh\necho 0',
    'bin/getent': '#!/bin/sh\nexit 2',
    'bin/unshare': '#!/bin/sh\nexit 1',
    // It stands for `systemd --test`.
    'bin/timeout': '#!/bin/sh\ncase $* in *--test*) cat "$(dirname "$0")/../dump"; exit ;; esac\nshift\nexec "$@"',
    ...files,
  })
  prints('systemctl', `FinishTimestamp=Mon ${bootEnd} 00:00:00 UTC\n`, 'FinishTimestamp')
  const hasMount = statSync(`${root}/a.mount`, { throwIfNoEntry: false })
  const mount = ['-> Unit local-fs.target:', 'Requires: a.mount', '-> Unit a.mount:', `Fragment Path: ${root}/a.mount`]
  write(
    'dump',
    [...(hasMount ? mount : []), ...['own', ...jobs].map(job => `Action: ${job}.service -> start`), ''].join('\n'),
  )
  const script = nextBootScript.replaceAll(/\/etc\/(cloud|hosts|iptables|rc\.local)/g, `${root}$&`)
  const layout = { services: 'own/own/1', others: '', workDir: '', dataDir: '', logDir: '', peerNames: 'zk2' }
  const lines = parseKeyValues(run(withVariables(script, layout)).replaceAll(root, ''))
  expect(lines.getValue('complete')).toBe('yes')
  return judgeNextBoot(lines, suggestMovingData, [toPeer]).problem?.message
}

test('names that the boot has added after cloud-init, but not those that were added later', () => {
  const files = { 'etc/cloud/cloud.cfg': 'manage_etc_hosts: true\n', 'etc/hosts': '10.0.0.2 zk2\n' }

  expect(judge(['cloud-init'], files)).toBeUndefined()
  expect(judge(['cloud-init'], files, '2001-01-01')).toContain('without zk2')
})

test.each([
  ['rc-local', 'etc/rc.local', 'iptables -I INPUT -p tcp -m multiport --dports 2888,3888 -j ACCEPT'],
  ['open', 'etc/systemd/system/open.service', 'ExecStart=/sbin/iptables -I INPUT -p tcp --dport 2888:3888 -j ACCEPT'],
])('ports that %s opens at each boot', (job, path, line) => {
  const rules = { 'etc/iptables/rules.v4': '*filter\n:INPUT DROP [0:0]\nCOMMIT\n' }

  expect(judge(['netfilter-persistent', job], { ...rules, [path]: `${line}\n` })).toBeUndefined()
  expect(judge(['netfilter-persistent', job], { ...rules, [path]: `# ${line}\n` })).toContain('would close port 3888')
  expect(judge(['netfilter-persistent'], { ...rules, [path]: `${line}\n` })).toContain('would close port 3888')
})

test.each([
  ['FUSE', '/disk1:/disk2', 'fuse.mergerfs pool'],
  ['a bind from /run', '/run/made-at-boot', 'tmpfs tmpfs[/made-at-boot]'],
])('a mount of %s whose source is not to be seen, as long as it is mounted', (_, what, now) => {
  const unit = { 'a.mount': `What=${what}\nWhere=/a\n` }

  expect(judge([], { ...unit, 'bin/findmnt': `#!/bin/sh\necho '${now}'` })).toBeUndefined()
  expect(judge([], unit)).toContain(`its boot needs ${what}`)
})

test('an sshd that lacks only the folder that its unit makes', () => {
  const refuses = (text: string) => ({ 'bin/sshd': `#!/bin/sh\necho '${text}' >&2; exit 255` })

  expect(judge([], refuses('Missing privilege separation directory: /run/sshd'))).toBeUndefined()
  expect(judge([], refuses('Bad configuration option'))).toContain('sshd would not start')
})
