// The scripts that pack a member's settings name what they could not read.
import { spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { summarizeNodeFilesArchive } from '../../../../src/backup/objects/node-files.ts'
import { readScript, withVariables } from '../../../../src/base/shell/script.ts'
import { scratch } from '../../../utils/scratch.ts'

const scriptOf = (name: string) => readScript(import.meta, `../../../../src/backup/objects/scripts/${name}`)

/** File modes don't hold root back. */
const withoutRoot = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : {}

test('an unreadable file and one in a closed folder are named, and a missing one is not', async () => {
  const folder = scratch()
  chmodSync(folder, 0o755)
  writeFileSync(`${folder}/zoo.cfg`, 'a', { mode: 0o644 })
  writeFileSync(`${folder}/override.conf`, 'b', { mode: 0 })
  mkdirSync(`${folder}/closed`, { mode: 0 })
  const files = ['zoo.cfg', 'override.conf', 'closed/myid', 'missing/java.env'].map(name => `${folder}/${name}`)
  const script = withVariables(scriptOf('pack-member-files.sh'), { unit: '' })

  const { status, stdout } = spawnSync('/bin/sh', ['-c', script, 'sh', ...files], { ...withoutRoot, cwd: '/', env: {} })

  expect(status).toBe(0)
  expect(await summarizeNodeFilesArchive(Readable.from([stdout]))).toMatchObject({
    files: 1,
    unreadable: files.slice(1, 3),
  })
})

test.each([
  ['Cannot connect to the Docker daemon', undefined],
  ['Error: No such container: zk', ['/conf/zoo.cfg']],
])('a runtime that says "%s"', async (said, unreadable) => {
  const folder = scratch()
  writeFileSync(`${folder}/runtime`, `#!/bin/sh\necho '${said}' >&2; exit 1\n`, { mode: 0o755 })
  // Only root may make a folder in /run.
  const script = `mktemp() { command mktemp -d '${folder}/XXXXXX'; }\n${scriptOf('pack-container-files.sh')}`
  const variables = { runtime: `${folder}/runtime`, container: 'zk' }

  const { status, stdout } = spawnSync('/bin/sh', ['-c', withVariables(script, variables), 'sh', '/conf/zoo.cfg'])

  expect(status).toBe(unreadable ? 0 : 1)
  if (unreadable) expect(await summarizeNodeFilesArchive(Readable.from([stdout]))).toMatchObject({ unreadable })
})
