// Lists the code that a start of Node loads. That is what a start costs, on any machine.
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const recorder = `
import { writeSync } from 'node:fs'
import { registerHooks } from 'node:module'
registerHooks({ load: (url, context, next) => (writeSync(2, 'loads ' + url + '\\n'), next(url, context)) })`

/** Returns the paths of the modules that Node loads with these arguments. */
export async function findLoadedFiles(args: readonly string[], env = process.env): Promise<readonly string[]> {
  const hook = ['--import', `data:text/javascript,${encodeURIComponent(recorder)}`]
  const { stderr } = await promisify(execFile)(process.execPath, [...hook, ...args], { env })
  return [...stderr.matchAll(/^loads (file:.*)$/gm)].map(([, url = '']) => fileURLToPath(url))
}
