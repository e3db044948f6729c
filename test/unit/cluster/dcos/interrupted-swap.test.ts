// A package installation that was cut off is finished from every state that pkgpanda leaves, and may itself be killed at every command.
// @module-tag heavy
// The states: test/fixtures/dcos/pkgpanda-states.md.

import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { readScript } from '../../../../src/base/shell/script.ts'
import { scratch } from '../../../utils/scratch.ts'

const dcos = 'opt/mesosphere'
const systemd = 'etc/systemd/system'
/** In the order in which pkgpanda moves them. */
const names = [
  ...[`${dcos}/bin`, `${dcos}/etc`, `${dcos}/include`, `${dcos}/lib`, `${systemd}/dcos.target.wants`],
  ...[`${dcos}/environment`, `${dcos}/environment.export`, `${dcos}/active`, `${dcos}/active.buildinfo.full.json`],
]
const unit = 'dcos-marathon.service'

/** A node on which pkgpanda has archived so many names, and put so many new ones in their place. */
function nodeWith({ archived, moved }: { readonly archived: number; readonly moved: number }): string {
  const root = scratch()
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const make = (path: string, text: string) => {
    if (!path.endsWith('.wants') && !/\.(wants)\.\w+$/.test(path)) return write(`${path}/version`, text)
    mkdirSync(join(root, path), { recursive: true })
    symlinkSync(join(root, systemd, unit), join(root, path, unit))
  }
  for (const [at, name] of names.entries()) {
    make(at < archived ? `${name}.old` : name, 'old')
    make(at < moved ? name : `${name}.new`, 'new')
  }
  write(`${systemd}/${unit}.unit.new`, 'new')
  if (archived === 0) write(`${systemd}/${unit}`, 'old')
  write(`${dcos}/install_progress`, '{"stage": "archive", "extension": ".new"}')
  return root
}

/** Each command that changes something can be the last one. */
function finish(root: string, dieAt = 0) {
  const bin = join(root, 'stand-ins')
  mkdirSync(bin, { recursive: true })
  const counts = join(root, 'count')
  rmSync(counts, { force: true })
  for (const command of ['mv', 'rm', 'ln', 'sync']) {
    const real = execFileSync('which', [command], { encoding: 'utf8' }).trim()
    const text = `#!/bin/sh\necho >>${counts}\n[ "$(wc -l <${counts})" != ${dieAt} ] || { kill -9 -$(ps -o pgid= $$ | tr -d ' '); sleep 1; }\nexec ${real} "$@"\n`
    writeFileSync(join(bin, command), text, { mode: 0o755 })
  }
  writeFileSync(join(bin, 'systemctl'), '#!/bin/sh\necho ActiveState=inactive\n', { mode: 0o755 })
  const script = readScript(import.meta, '../../../../src/cluster/dcos/scripts/interrupted-swap.sh')
    .replace('dcos=/opt/mesosphere', `dcos=${join(root, dcos)}`)
    .replace('systemd=/etc/systemd/system', `systemd=${join(root, systemd)}`)
  const shell = `${script}\nisTorn || exit 0\nif isUnmoved; then echo unmoved; else finishSwap; fi`
  const ran = spawnSync('setsid', ['--wait', '/bin/sh', '-c', shell], {
    env: { PATH: `${bin}:${process.env.PATH ?? ''}` },
    encoding: 'utf8',
  })
  return { exit: ran.status, message: ran.stdout, commands: existsSync(counts) ? readFileSync(counts).length : 0 }
}

function expectNew(root: string): void {
  for (const name of names)
    if (!name.endsWith('.wants')) expect(readFileSync(join(root, name, 'version'), 'utf8'), name).toBe('new')
  expect(readFileSync(join(root, systemd, 'dcos.target.wants', unit), 'utf8')).toBe('new')
  expect(readdirSync(join(root, dcos)).filter(name => name.endsWith('.new') || name === 'install_progress')).toEqual([])
}

const cuts = [
  { archived: 1, moved: 0 },
  { archived: 9, moved: 0 },
  { archived: 9, moved: 3 },
  { archived: 9, moved: 8 },
  { archived: 9, moved: 9 },
]

describe.each(cuts)('cut off with $archived names archived and $moved moved', cut => {
  test('everything that is left is moved', () => {
    const root = nodeWith(cut)

    expect(finish(root)).toMatchObject({ exit: 0, message: '' })

    expectNew(root)
  })

  test('a repair that is killed at any command can be run again', () => {
    const { commands } = finish(nodeWith(cut))
    for (let dieAt = 1; dieAt <= commands; dieAt++) {
      const root = nodeWith(cut)
      expect(finish(root, dieAt).exit, `killed at command ${dieAt}`).not.toBe(0)

      expect(finish(root), `after a kill at command ${dieAt}`).toMatchObject({ exit: 0, message: '' })

      expectNew(root)
    }
  })
})

test('before anything was moved, nothing is moved: pkgpanda can begin again', () => {
  const root = nodeWith({ archived: 0, moved: 0 })

  expect(finish(root)).toMatchObject({ exit: 0, message: 'unmoved\n', commands: 0 })
})

test('where a name is missing altogether, nothing is moved', () => {
  const root = nodeWith({ archived: 9, moved: 0 })
  rmSync(join(root, `${dcos}/lib.new`), { recursive: true })

  const { exit, message, commands } = finish(root)

  expect([exit, commands]).toEqual([1, 0])
  expect(message).toContain('lib.new is there: abandon this run, then use dcosctl node reinstall')
})
