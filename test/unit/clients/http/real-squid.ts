// Debian's Squid as a process of its own on 127.0.0.1, with the access rules that it comes with.

import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { chownSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from '../../../utils/free-ports.ts'
import { notInstalled } from '../../../utils/needs.ts'
import { rootOf, unpackedPrograms } from '../../../utils/unpacked.ts'

const root = rootOf('squid')
const program = root ? join(unpackedPrograms, 'squid') : '/usr/sbin/squid'
const nobody = 65534

export const squidUnavailable = notInstalled([program])

export interface RealSquid {
  readonly address: string
  /** Such as `GET 200 http://chat.corp.test:8080/hook`, once each request has ended. */
  requests(): readonly string[]
  stop(): Promise<void>
}

/** For this Squid, the `allowed` names lead to this machine. It refuses all others, and so never asks DNS. */
export async function realSquid(allowed: readonly string[], rules: readonly string[] = []): Promise<RealSquid> {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-squid-'))
  const isRoot = process.geteuid?.() === 0
  if (isRoot) chownSync(folder, nobody, nobody)
  const address = `127.0.0.1:${await freePort()}`
  const shared = `${root}/usr/share/squid`
  writeFileSync(join(folder, 'hosts'), `127.0.0.1 ${allowed.join(' ')}\n`, { mode: 0o644 })
  const lines = [
    ...rules.map(rule => rule.replace('HELPERS', `${root}/usr/lib/squid`)),
    'acl SSL_ports port 443',
    `acl allowed dstdomain -n ${allowed.join(' ')}`,
    'http_access deny CONNECT !SSL_ports',
    'http_access allow allowed',
    'http_access deny all',
    'refresh_pattern . 0 20% 4320',
    `http_port ${address}`,
    `hosts_file ${folder}/hosts`,
    'dns_nameservers 127.0.0.1',
    'visible_hostname squid.test',
    'logformat short %rm %>Hs %ru',
    `access_log stdio:${folder}/access.log short`,
    `cache_log ${folder}/cache.log`,
    `mime_table ${shared}/mime.conf`,
    `icon_directory ${shared}/icons`,
    `error_directory ${shared}/errors/en`,
    'err_page_stylesheet /dev/null',
    `unlinkd_program ${root}/usr/lib/squid/unlinkd`,
    `logfile_daemon ${root}/usr/lib/squid/log_file_daemon`,
    'pinger_enable off',
    'pid_filename none',
    'max_filedescriptors 1024',
    'shutdown_lifetime 0 seconds',
  ]
  writeFileSync(join(folder, 'squid.conf'), `${lines.join('\n')}\n`, { mode: 0o644 })
  // The name keeps its shared memory apart from that of any other Squid.
  const args = ['-N', '-d1', '-n', `test${randomBytes(6).toString('hex')}`, '-f', join(folder, 'squid.conf')]
  const squid = spawn(program, args, { cwd: folder, ...(isRoot && { uid: nobody, gid: nobody }) })
  const gone = once(squid, 'exit')
  let log = ''
  squid.stderr.on('data', chunk => {
    log += chunk
  })
  const isUp = () => log.includes('Accepting HTTP Socket connections')
  await Promise.race([gone, new Promise(resolve => squid.stderr.on('data', () => isUp() && resolve(true)))])
  if (!isUp()) throw new Error(`Squid did not come up: ${log}`)
  return {
    address,
    requests: () => readFileSync(join(folder, 'access.log'), 'utf8').split('\n').filter(Boolean),
    async stop() {
      squid.kill('SIGINT')
      await gone
      rmSync(folder, { recursive: true, force: true })
    },
  }
}
