// Commands and files of the manual that no recorded example covers.
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { scratch } from '../../utils/scratch.ts'
import { fenced, manualFolder, page, root } from './pages.ts'

function runWithPrograms(command: string, programs: Readonly<Record<string, string>>) {
  const cwd = scratch()
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(cwd, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 })
  return spawnSync('sh', ['-c', command], { cwd, env: { PATH: `${cwd}:/usr/bin:/bin` }, encoding: 'utf8' })
}

test("the command for apt waits for the lock of the package lists, which apt's own timeout does not cover", () => {
  const command = fenced(page(`${manualFolder}/tasks/maintain.md`), 'sh').find(code => code.includes('apt-get'))

  const ended = runWithPrograms(command ?? '', {
    dcosctl: 'until [ "$1" = --command ]; do shift; done; exec bash -c "$2"',
    'apt-get': 'case $* in *update) [ -e waited ] || exit 100 ;; *upgrade) echo upgraded ;; esac',
    sleep: 'touch waited',
  })

  expect(ended).toMatchObject({ status: 0, stdout: 'upgraded\n' })
})

test('bin/release makes its folder', () => {
  const ended = runWithPrograms(`${root}/bin/release new/archive; ls new`, { mktemp: 'echo stopped >&2; exit 1' })

  expect(ended).toMatchObject({ stdout: 'archive\n', stderr: 'stopped\n' })
})

test.each(globSync(`${manualFolder}/kubernetes/*.yaml`, { cwd: root }))('%s fits the level "restricted"', file => {
  const { spec } = parse(readFileSync(join(root, file), 'utf8'))

  expect((spec.jobTemplate?.spec ?? spec).template.spec).toMatchObject({
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [{ securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } } }],
  })
})
