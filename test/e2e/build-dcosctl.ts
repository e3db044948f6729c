// Builds dcosctl once for all tests on a lab: what they type is what is installed, and it starts in half the time.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'
import { repository } from '../lab/paths.ts'

declare module 'vitest' {
  export interface ProvidedContext {
    /** The program that operators type. */
    dcosctl: string
  }
}

export default function buildDcosctl(project: TestProject): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-built-'))
  execFileSync(process.execPath, [join(repository, 'bin/build.ts'), folder], { stdio: ['ignore', 'ignore', 'inherit'] })
  project.provide('dcosctl', join(folder, 'bin/dcosctl'))
  return () => rmSync(folder, { recursive: true, force: true })
}
