// Gives this process virtual time, and the stand-ins for the lock. Load the simulation only afterwards.
import { registerHooks } from 'node:module'
import { installVirtualDisk } from './virtual-disk.ts'
import { installVirtualTime } from './virtual-time.ts'

const standIns = [
  {
    importer: /\/src\/(runs\/start|runs\/resume|runs\/relock|health\/status-parts)\.ts$/,
    module: /\/lock\/(acquire|zookeeper-and-disks|lock-holder|session)\.ts$/,
    file: 'fake-lock.ts',
  },
  { importer: /\/src\/engine\/journal-file\.ts$/, module: /\/journal\.ts$/, file: 'cached-journal.ts' },
]
registerHooks({
  resolve(specifier, context, next) {
    const found = standIns.find(
      ({ importer, module }) => importer.test(context.parentURL ?? '') && module.test(specifier),
    )
    return next(found ? new URL(found.file, import.meta.url).href : specifier, context)
  },
})

export function installVirtualMachine(): void {
  installVirtualTime()
  installVirtualDisk()
}
