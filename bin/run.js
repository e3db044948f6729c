#!/usr/bin/env node
// Runs dcosctl.
import { statSync } from 'node:fs'
import { constants, enableCompileCache } from 'node:module'
import { join } from 'node:path'
import { guardOutput } from './guard-output.js'

// First of all: until here, SIGHUP ends Node even under nohup. See src/base/nohup.ts.
if (process.env.DCOSCTL_SIGHUP_IGNORED === '1') process.on('SIGHUP', () => {})

// Process 1 of a container gets no signal that it does not handle. These end it as they would end any other process.
if (process.pid === 1)
  for (const [signal, exit] of Object.entries({ SIGINT: 130, SIGTERM: 143 }))
    process.on(signal, () => process.listenerCount(signal) > 1 || process.exit(exit))

// Without it oclif looks up the account, and crashes if the uid has none.
process.env.SHELL ??= '/bin/sh'

// Node keeps compiled code in /tmp by default. Whoever makes that folder first could have others run theirs, so it is
// kept beside the program; where that is read-only, in the user's home. (`sudo` may leave HOME to somebody else's.)
const beside = enableCompileCache(join(import.meta.dirname, '../.compiled'))
const home = process.env.HOME
if (beside.status === constants.compileCacheStatus.FAILED && home) {
  const isOurs = statSync(home, { throwIfNoEntry: false })?.uid === process.getuid?.()
  if (isOurs) enableCompileCache(join(home, '.cache/dcosctl'))
}

// bin/dcosctl has looked at the version of Node already; oclif takes 10 ms to do it again.
process.env.OCLIF_DISABLE_ENGINE_WARNING = '1'

const { handle, run } = await import('@oclif/core')
guardOutput()
const words = process.argv.slice(2)
const beginsWithFlag = words.length > 1 && words[0].startsWith('--')
const typed = beginsWithFlag ? (await import('./global-flags.js')).moveGlobalFlags(words) : words
const args = typed[0] === 'help' ? [...typed.slice(1).filter(word => !word.startsWith('-')), '--help'] : typed
// Not oclif's `execute`: it waits for stdout to drain, and fails if the reader is slow or gone.
await run(args, import.meta.url).catch(handle)
