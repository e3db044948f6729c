// Opens sessions before their scripts are known, so that slow login shells start side by side.
// A spare session runs nothing: it waits for a script, and ends with its connection.
import { randomBytes } from 'node:crypto'
import type { SshConnection, SshWaitOptions } from './connection.ts'
import { buildRemoteScriptRunnerCommand, type SudoMode } from './framing.ts'

type Session = Awaited<ReturnType<SshConnection['exec']>> & { readonly token: string }

const spares = new WeakMap<SshConnection, Set<Session>>()
const openTimeoutMs = 5000

const newToken = (): string => randomBytes(16).toString('hex')

/** Returns the sudo mode of sessions that are opened in advance. They work only if sudo needs no password. */
const sudoOfSpares = ({ user }: SshConnection): SudoMode => (user === 'root' ? 'none' : 'without-password')

/** Opens sessions in advance for scripts that will run as root. Opens fewer if sshd allows no more. */
export function openSshSessionsInAdvance(connection: SshConnection, count: number): void {
  const waiting = spares.get(connection) ?? new Set()
  spares.set(connection, waiting)
  const open = async (token: string) => {
    const opened = await connection.execIfFree(buildRemoteScriptRunnerCommand(token, sudoOfSpares(connection)), {
      timeoutMs: openTimeoutMs,
    })
    if (!opened) return
    const session = { ...opened, token }
    const drop = () => waiting.delete(session) && session.release()
    waiting.add(session)
    session.channel.on('error', drop).on('exit', drop).on('close', drop)
  }
  // Ignore errors: the script that would have used the session reports the problem.
  for (let left = count; left > 0; left--) open(newToken()).catch(() => {})
}

/**
 * Returns a spare session with the right sudo mode, or else opens a new one.
 * @throws the errors of `SshConnection.exec`
 */
export async function acquireSshSession(
  connection: SshConnection,
  sudo: SudoMode,
  limits: SshWaitOptions,
): Promise<Session> {
  const waiting = sudo === sudoOfSpares(connection) ? spares.get(connection) : undefined
  const [spare] = waiting ?? []
  if (spare && waiting?.delete(spare)) return spare
  const token = newToken()
  return { ...(await connection.exec(buildRemoteScriptRunnerCommand(token, sudo), limits)), token }
}
