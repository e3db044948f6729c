// Runs before each unit test file. With --no-isolate, files share a process, and none may see what another has left.
import { afterAll, vi } from 'vitest'

// Our modules are evaluated again, so their state is new and `vi.mock` works. Packages stay loaded, which saves the time.
vi.resetModules()

const env = { ...process.env }

afterAll(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
  vi.unstubAllEnvs()
  for (const name of Object.keys(process.env)) if (!(name in env)) delete process.env[name]
  Object.assign(process.env, env)
  process.exitCode = undefined
})
