// Makes file operations take virtual time only. The files are real, but no thread pool decides what comes first.
import fs from 'node:fs'
import promises from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { sleep } from './virtual-time.ts'

const syncMs = 10

/** For those who want to strike between two records of a journal. */
export const disk = { onAppend: (_records: string): void => {} }

/** No descriptor stays open, since a killed dcosctl closes none. dcosctl only ever writes at the end of a file. */
async function open(path: string, flags: string | number, mode?: number) {
  fs.closeSync(fs.openSync(path, flags, mode))
  const append = async (data: string) => fs.appendFileSync(path, data)
  return {
    async appendFile(data: string) {
      await append(data)
      disk.onAppend(data)
    },
    writeFile: append,
    readFile: async () => fs.readFileSync(path),
    createReadStream: () => [fs.readFileSync(path)],
    chmod: async (to: number) => fs.chmodSync(path, to),
    sync: () => sleep(syncMs),
    close: async () => {},
    [Symbol.asyncDispose]: async () => {},
  }
}

export function installVirtualDisk(): void {
  for (const name of ['mkdir', 'readdir', 'readFile', 'rename', 'rm', 'stat', 'lstat'] as const)
    Object.assign(promises, { [name]: async (...args: unknown[]) => Reflect.apply(fs[`${name}Sync`], fs, args) })
  Object.assign(promises, { open })
  syncBuiltinESMExports()
}
