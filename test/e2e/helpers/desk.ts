// A workstation with a terminal: what somebody sees who types a command there, in places that are the same on every machine.
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { inject } from 'vitest'
import { command, must } from '../../lab/command.ts'
import { until } from '../../lab/deadline.ts'
import type { Lab } from '../../lab/lab.ts'
import { repository } from '../../lab/paths.ts'

export interface Typed {
  readonly exit: number
  /** Lines as they can be copied: without colours, and whole where the terminal had to break them. */
  readonly text: readonly string[]
  /** Lines as they are on the screen, with colours as escape sequences. */
  readonly screen: readonly string[]
}

export interface Desk {
  /** Where /home/ops is kept; the shell begins there. */
  readonly home: string
  /** Where /srv/backups is kept. */
  readonly backups: string
  /**
   * To its end, on a terminal of 80 columns. @throws after so many seconds
   * @param answer what is typed while such a text is the screen's last line
   */
  type(line: string, seconds?: number, answer?: (lastLine: string) => string | undefined): Promise<Typed>
  close(): void
}

/**
 * A workstation with the lab's key in ~/.ssh, an empty /srv/backups, and dcosctl in /opt/dcosctl.
 * `srv`: the folder of another one, which both see as /srv.
 */
export function deskOf(lab: Lab, name = 'desk', srv?: string): Desk {
  const root = mkdtempSync(join(tmpdir(), 'dcosctl-desk-'))
  const [home, backups] = [join(root, 'home/ops'), join(srv ?? join(root, 'srv'), 'backups')]
  for (const folder of [join(home, '.ssh'), backups, join(root, 'opt/dcosctl')]) mkdirSync(folder, { recursive: true })
  copyFileSync(lab.description.ssh.identityFile, join(home, '.ssh/dcos'))
  chmodSync(join(home, '.ssh/dcos'), 0o600)
  copyFileSync(lab.description.ssh.knownHostsFile, join(home, '.ssh/known_hosts'))
  writeFileSync(join(root, 'tmux.conf'), 'set -g history-limit 10000\n')

  let terminals = 0
  const env = {
    PATH: `/opt/dcosctl/bin:${process.env.PATH}`,
    HOME: '/home/ops',
    LANG: 'C.UTF-8',
  }
  const places = [
    `mount --bind ${inject('dcosctlFolder')} ${root}/opt/dcosctl`,
    `mount --bind ${repository}/node_modules/node ${root}/opt/dcosctl/node_modules/node`,
    `mount --rbind ${dirname(backups)} /srv`,
    ...['home', 'opt'].map(folder => `mount --rbind ${root}/${folder} /${folder}`),
  ]
  const asDesk = [
    'unshare',
    '--uts',
    '--mount',
    'sh',
    '-euc',
    `hostname ${name}; ${places.join('; ')}; exec "$@"`,
    'sh',
  ]

  return {
    home,
    backups,
    async type(line, seconds = 120, answer) {
      // A server that is ending takes no new session, so each has a socket of its own.
      const tmux = ['tmux', '-S', join(root, `tmux-${++terminals}`), '-f', join(root, 'tmux.conf')] as const
      const size = ['-x', '80', '-y', '50', '-c', '/home/ops']
      const script = `${line}; printf '\\033]2;exit %s\\007' $?; exec sleep ${seconds}`
      const started = await lab.exec([...asDesk, ...tmux, 'new-session', '-d', ...size, script], { env })
      if (started.exit !== 0) throw new Error(`no terminal: ${started.stderr}`)
      const ask = (...question: readonly string[]) => must([...tmux, ...question], { seconds: 10 })
      const capture = async (how: string) => linesOf(await ask('capture-pane', '-p', '-S', '-', how))
      // The title goes the way of the output, so all of that is there before it.
      let answered = ''
      const ended = async () => {
        const over = /^exit (\d+)/.exec(await ask('display-message', '-p', '#{pane_title}'))?.[1]
        const lines = over || !answer ? [] : await capture('-J')
        // The same words on a later line are a new question.
        const question = `${lines.length} ${lines.at(-1)}`
        const says = question === answered ? undefined : answer?.(lines.at(-1) ?? '')
        if (says !== undefined) {
          answered = question
          await ask('send-keys', says, 'Enter')
        }
        return over
      }
      try {
        const exit = await until(`${line} ends`, seconds, ended, 200).catch(async cause => {
          throw new Error(`${cause.message}\n${(await capture('-J')).join('\n')}`, { cause })
        })
        return { exit: Number(exit), text: await capture('-J'), screen: await capture('-e') }
      } finally {
        await command([...tmux, 'kill-server'], { seconds: 10 })
      }
    },
    close: () => rmSync(root, { recursive: true, force: true }),
  }
}

/** Without the empty ones at the end. */
function linesOf(screen: string): readonly string[] {
  const lines = screen.split('\n').map(line => line.trimEnd())
  return lines.slice(0, lines.findLastIndex(line => line !== '') + 1)
}
