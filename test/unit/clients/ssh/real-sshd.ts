// The real OpenSSH sshd as a process of its own on 127.0.0.1, with its own configuration, keys and home.

import { spawn, spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { freePort } from '../../../utils/free-ports.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { notInstalled } from '../../../utils/needs.ts'
import { rootOf, unpackedPrograms } from '../../../utils/unpacked.ts'
import type { KeyPair } from './keys.ts'

const root = rootOf('openssh-server')
const program = root ? join(unpackedPrograms, 'sshd') : '/usr/sbin/sshd'

/** Why tests on the real sshd cannot run here, or undefined. */
export const whyNoSshd = notInstalled([program])

export interface RealSshd {
  readonly port: number
  readonly user: string
  /** HOME of those who log in; a `.bashrc` here is read by bash. */
  readonly home: string
  /** First in PATH of those who log in. */
  readonly bin: string
  stop(): Promise<void>
}

/** `settings` are more lines of sshd_config. */
export async function realSshd(
  folder: string,
  name: string,
  options: {
    readonly hostKey: KeyPair
    readonly accepts: KeyPair
    readonly settings?: readonly string[]
    readonly env?: readonly string[]
  },
): Promise<RealSshd> {
  const user = userInfo().username
  const home = join(folder, name, 'home')
  const bin = join(folder, name, 'bin')
  await mkdir(home, { recursive: true })
  await mkdir(bin, { recursive: true })
  if (user === 'root') await mkdir('/run/sshd', { recursive: true, mode: 0o755 }) // sshd's privilege separation wants it
  const port = await freePort()
  const authorized = join(folder, name, 'authorized_keys')
  await writeFile(authorized, `${options.accepts.public}\n`, { mode: 0o600 })
  const config = join(folder, name, 'sshd_config')
  const lines = [
    'ListenAddress 127.0.0.1',
    `Port ${port}`,
    `HostKey ${options.hostKey.file}`,
    `AuthorizedKeysFile ${authorized}`,
    'KbdInteractiveAuthentication no',
    'UsePAM no',
    'StrictModes no',
    'PermitRootLogin yes',
    'PidFile none',
    `SetEnv HOME=${home} PATH=${bin}:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin ${(options.env ?? []).join(' ')}`,
    ...(options.settings ?? []),
    // The first value counts, so `settings` can change this one.
    'PasswordAuthentication no',
  ]
  const { args, env } = await whereUnpacked(join(folder, name))
  // OpenSSH 9.8 and newer shuts out an address that often leaves without logging in, as tests do; older ones lack the word.
  const patient = 'PerSourcePenalties=no'
  const isKnown =
    spawnSync(program, ['-t', '-f', '/dev/null', '-h', options.hostKey.file, '-o', patient, ...args], { env })
      .status === 0
  if (isKnown) lines.push(patient.replace('=', ' '))
  await writeFile(config, `${lines.join('\n')}\n`)
  const sshd = spawn(program, ['-D', '-e', '-f', config, ...args], { env, stdio: ['ignore', 'ignore', 'pipe'] })
  let complaints = ''
  sshd.stderr.on('data', chunk => {
    complaints += chunk
  })
  const gone = new Promise<void>(resolve => sshd.on('exit', () => resolve()))
  const stop = async () => {
    sshd.kill('SIGTERM')
    await gone
  }
  const deadline = performance.now() + hangLimitMs
  while (!(await listens(port))) {
    if (sshd.exitCode !== null || performance.now() > deadline) {
      await stop()
      throw new Error(`sshd did not come up: ${complaints}`)
    }
  }
  return { port, user, home, bin, stop }
}

/** An sshd that was not installed lacks its user, and since OpenSSH 9.8 the programs that it starts. */
async function whereUnpacked(folder: string): Promise<{ args: readonly string[]; env: NodeJS.ProcessEnv }> {
  if (!root) return { args: [], env: process.env }
  const passwd = join(folder, 'passwd')
  await writeFile(passwd, `${await readFile('/etc/passwd', 'utf8')}sshd:x:65533:65534::/run/sshd:/usr/sbin/nologin\n`)
  const args = ['Session', 'Auth'].flatMap(part => {
    const path = `${root}/usr/lib/openssh/sshd-${part.toLowerCase()}`
    return existsSync(path) ? ['-o', `Sshd${part}Path=${path}`] : []
  })
  const users = { LD_PRELOAD: 'libnss_wrapper.so', NSS_WRAPPER_PASSWD: passwd, NSS_WRAPPER_GROUP: '/etc/group' }
  return { args, env: { ...process.env, ...users } }
}

/** Waits for the server's first words, for which a busy machine may need seconds. */
function listens(port: number): Promise<boolean> {
  return new Promise(resolve => {
    const socket = connect(port, '127.0.0.1')
    const log = (answer: boolean) => {
      socket.destroy()
      resolve(answer)
    }
    socket.setTimeout(10_000, () => log(false))
    socket.on('data', () => log(true))
    socket.on('error', () => setTimeout(() => log(false), 20))
  })
}
