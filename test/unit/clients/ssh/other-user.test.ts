// Root among folders of others, for real on this machine: as whom a script runs, and where root refuses to work.

import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { readScript } from '../../../../src/base/shell/script.ts'
import { wrapScriptAsUser } from '../../../../src/clients/ssh/other-user.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'

const why = process.getuid?.() === 0 ? undefined : 'only root can become others'
const nobody = 65_534

/** With a systemctl that says that this user runs every service; nobody who came by sudo. */
function run(script: string, { owner = '', args = [] }: { owner?: string; args?: readonly string[] } = {}) {
  const bin = scratch()
  writeFileSync(join(bin, 'systemctl'), `#!/bin/sh\necho "User=${owner}"\n`, { mode: 0o755 })
  const env = { PATH: `${bin}:${process.env.PATH}` }
  return spawnSync('sh', ['-c', script, 'sh', ...args], { env, encoding: 'utf8' })
}

/** What others than root can write to, of this folder and all above it. */
const library = readScript(import.meta, '../../../../src/base/shell/root-only.sh')
const foreign = (folder: string) => run(`${library}foreign "$1"`, { args: [folder] }).stdout.trim()

describe('root among folders of others', unless(why), () => {
  const unit = 'x.service'

  test('a script runs as who runs the service, with its arguments and its exit', () => {
    const { status, stdout } = run(wrapScriptAsUser({ unit, root: scratch() }, 'id -u; id -G; echo "$1"; exit 7'), {
      owner: 'nobody',
      args: ["it's"],
    })
    expect({ status, stdout }).toEqual({ status: 7, stdout: `${nobody}\n${nobody}\nit's\n` })
  })

  test('a service of root is worked for by root, where nobody else can write', () => {
    const root = scratch()
    mkdirSync(join(root, 'log/version-2'), { recursive: true })
    expect(run(wrapScriptAsUser({ unit, root }, 'id -u')).stdout).toBe('0\n')

    chownSync(join(root, 'log/version-2'), nobody, 0)

    const { status, stdout, stderr } = run(wrapScriptAsUser({ unit, root }, 'id -u'))
    expect({ status, stdout }).toEqual({ status: 8, stdout: '' })
    expect(stderr).toContain(`users other than root can write to ${root}/log/version-2`)
  })

  test('a server that root has started in a folder of another user is read as that user', () => {
    const root = scratch()
    const id = () => run(wrapScriptAsUser({ unit, root, owner: 'root' }, 'id -u')).stdout
    expect(id()).toBe('0\n')

    for (const owner of [nobody, 54_321]) {
      chownSync(root, owner, owner)
      expect(id()).toBe(`${owner}\n`)
    }
  })

  test.each<[string, (folder: string) => void]>([
    ['belongs to somebody else', folder => chownSync(folder, nobody, 0)],
    ['is open to all', folder => chmodSync(folder, 0o777)],
    ['is open to another group', folder => spawnSync('sh', ['-c', 'chgrp 65534 "$1"; chmod 775 "$1"', 'sh', folder])],
  ])('a folder is not only of root where one above it %s', (_what, open) => {
    const above = scratch()
    const folder = join(above, 'in/it')
    mkdirSync(folder, { recursive: true })
    expect(foreign(folder)).toBe('')
    open(join(above, 'in'))
    expect(foreign(folder)).toBe(join(above, 'in'))
  })

  test('nor where a link leads into a folder of others', () => {
    const [theirs, ours] = [scratch(), scratch()]
    mkdirSync(join(theirs, 'data'))
    chownSync(theirs, nobody, 0)
    symlinkSync(join(theirs, 'data'), join(ours, 'data'))
    expect(foreign(join(ours, 'data'))).toBe(theirs)
  })

  test('root makes no folder of its own in one of others', () => {
    const theirs = scratch()
    chownSync(theirs, nobody, 0)
    const { status } = run(`${library}rootsFolder "$1"`, { args: [join(theirs, 'dcosctl')] })
    expect(status).toBe(8)
    expect(existsSync(join(theirs, 'dcosctl'))).toBe(false)
  })

  test('only root can read its own folder', () => {
    const folder = join(scratch(), 'dcosctl')
    run(`umask 022\n${library}rootsFolder "$1"`, { args: [folder] })
    expect(statSync(folder).mode & 0o777).toBe(0o700)
  })

  test('what only root can read stays unread behind a link of the service', () => {
    const [root, secret] = [scratch(), join(scratch(), 'secret')]
    writeFileSync(secret, 'sesame', { mode: 0o600 })
    chownSync(root, nobody, 0)
    chmodSync(dirname(secret), 0o755)
    symlinkSync(secret, join(root, 'link'))
    const { status, stdout } = run(wrapScriptAsUser({ unit, root }, 'cat "$1"'), {
      owner: 'nobody',
      args: [join(root, 'link')],
    })
    expect({ status, stdout }).toEqual({ status: 1, stdout: '' })
    expect(readFileSync(secret, 'utf8')).toBe('sesame')
  })
})
