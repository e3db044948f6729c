// `node test/simulation/guarantees/main.ts canaries` plays one group of attempts. With a name, it prints all that happens in that one.
import { mkdtempSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { decodedJournals } from '../upgrades/cached-journal.ts'
import { installVirtualMachine } from '../upgrades/install.ts'
import { resetTime } from '../upgrades/virtual-time.ts'

const { installFakeBackup } = await import('../upgrades/fake-backup.ts')
const { attempts } = await import('./attempts.ts')
const { World } = await import('./world.ts')
installVirtualMachine()
installFakeBackup()

const [group = '', wantedName] = process.argv.slice(2)
for (const [name, attempt] of Object.entries(attempts[group] ?? {})) {
  if (wantedName !== undefined && name !== wantedName) continue
  const stateHome = mkdtempSync(join(tmpdir(), 'dcosctl-guarantees-'))
  process.env.XDG_STATE_HOME = stateHome
  resetTime()
  decodedJournals.clear()
  const world = new World()
  const result = await attempt(world).then(
    () => 'held',
    (error: Error) => `BROKEN (${error.message.replaceAll(/\s+/g, ' ')})`,
  )
  if (wantedName !== undefined) writeSync(1, `${world.simulation.trace.lines.join('\n')}\n`)
  writeSync(1, `${result}: ${name}\n`)
  rmSync(stateHome, { recursive: true, force: true })
}
