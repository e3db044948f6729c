// A temporary copy of the checkout, in which the source is mutated and tests are run.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { parseTestResult, type TestResult } from './report.ts'

/** Returns its path. It includes uncommitted changes, and is removed when this process exits. */
export function createWorkspace(checkout: string): string {
  const workspace = mkdtempSync(join(tmpdir(), 'dcosctl-mutation-'))
  process.on('exit', () => rmSync(workspace, { recursive: true, force: true }))
  const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  for (const file of execFileSync('git', listing, { cwd: checkout, encoding: 'utf8' }).split('\0'))
    if (file !== '' && existsSync(join(checkout, file)))
      cpSync(join(checkout, file), join(workspace, file), { verbatimSymlinks: true })
  // One by one, so that vitest keeps its caches in the copy.
  mkdirSync(join(workspace, 'node_modules'))
  for (const name of readdirSync(join(checkout, 'node_modules')).filter(name => !name.startsWith('.vite')))
    symlinkSync(join(checkout, 'node_modules', name), join(workspace, 'node_modules', name))
  return workspace
}

/** A mutation can cause an endless loop, which vitest's own time limit does not end. */
const timeoutMs = 3 * hangLimitMs

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP']

/** Stops at the first test that fails. */
export async function runTests(workspace: string, file: string, title: string | undefined): Promise<TestResult> {
  const report = join(workspace, 'report.json')
  rmSync(report, { force: true })
  const args = [
    ...['node_modules/vitest/vitest.mjs', 'run', file, '--project=unit', '--bail=1', '--fsModuleCache'],
    ...['--tags-filter=!extended && !endurance', '--reporter=json', `--outputFile=${report}`],
    ...(title === undefined ? [] : ['--testNamePattern', title.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')]),
  ]
  const vitest = spawn(process.execPath, args, {
    cwd: workspace,
    stdio: 'ignore',
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  })
  // The workspace can be removed only once vitest has stopped writing to it.
  const interrupt = (): void => void vitest.prependListener('exit', () => process.exit(130)).kill()
  for (const name of signals) process.on(name, interrupt)
  const [exitCode, signal] = await once(vitest, 'exit')
  for (const name of signals) process.off(name, interrupt)
  if (!existsSync(report)) return { is: 'broken', detail: `vitest ended with ${signal ?? exitCode}, and no report` }
  return parseTestResult(JSON.parse(readFileSync(report, 'utf8')))
}
