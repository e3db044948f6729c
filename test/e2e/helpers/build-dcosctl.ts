// Builds dcosctl once for all tests on a lab: what they type is what is installed, and it starts in half the time.
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'
import { repository } from '../../lab/paths.ts'

declare module 'vitest' {
  export interface ProvidedContext {
    /** The program that operators type. */
    dcosctl: string
    /** The folder that it is installed in. */
    dcosctlFolder: string
  }
}

/** Returns a new folder with dcosctl in it. The caller removes it. */
export function buildIntoNewFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-built-'))
  execFileSync(process.execPath, [join(repository, 'bin/build.ts'), folder], { stdio: ['ignore', 'ignore', 'inherit'] })
  // A host without a Node of its own mounts this one here.
  mkdirSync(join(folder, 'node_modules/node'), { recursive: true })
  return folder
}

/** The extended suite starts vitest for each file, and names one build for all in BUILT_DCOSCTL. */
export default function buildDcosctl(project: TestProject): () => void {
  const shared = process.env.BUILT_DCOSCTL
  const folder = shared ?? buildIntoNewFolder()
  project.provide('dcosctl', join(folder, 'bin/dcosctl'))
  project.provide('dcosctlFolder', folder)
  return () => {
    if (shared === undefined) rmSync(folder, { recursive: true, force: true })
  }
}
