// Which Java a member's next start would get.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readScript, withVariables } from '../../../../src/base/shell/script.ts'
import { parseJavaMajorVersion } from '../../../../src/operations/members/java-version.ts'
import { scratch } from '../../../utils/scratch.ts'

test.each([
  ['openjdk version "1.8.0_392"\nOpenJDK Runtime Environment', 8],
  ['java version "11.0.21" 2023-10-17 LTS', 11],
  ['Picked up JAVA_TOOL_OPTIONS: -Xss1m\nopenjdk version "17" 2021-09-14', 17],
  ['openjdk version "26-ea" 2026-03-17', 26],
  ['sh: 1: exec: java: not found', undefined],
])('%j is Java %s', (output, major) => {
  expect(parseJavaMajorVersion(output)).toBe(major)
})

test("the script asks the Java that the server's PATH leads to today", async () => {
  const folder = scratch()
  const link = join(folder, 'bin/java')
  for (const version of [11, 17])
    writeFileSync(join(folder, `java${version}`), `#!/bin/sh\necho 'openjdk version "${version}"' >&2`, { mode: 0o755 })
  mkdirSync(join(folder, 'bin'))
  const server = spawn('/bin/sleep', ['600'], { env: { PATH: join(folder, 'bin') } })
  onTestFinished(() => void server.kill())
  await once(server, 'spawn')
  const script = readScript(import.meta, '../../../../src/operations/members/scripts/java-version.sh')

  for (const version of [11, 17]) {
    rmSync(link, { force: true })
    symlinkSync(`../java${version}`, link)
    const { stdout } = spawnSync('sh', ['-c', withVariables(script, { pid: server.pid ?? 0, java: 'java' })])
    expect(parseJavaMajorVersion(String(stdout))).toBe(version)
  }
})
