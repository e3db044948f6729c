// Keeps a failed write to stdout or stderr from ending a command, or from going unnoticed.
import { writeSync } from 'node:fs'
import { Socket } from 'node:net'

/**
 * The command goes on and keeps its exit code. Only 0 becomes 1, if a part of the answer was lost.
 * A closed pipe loses nothing: its reader, such as `head`, has enough.
 */
export function guardOutput() {
  const { stdout, stderr } = process
  let failure
  // oclif's listener throws everything but EPIPE.
  stdout.removeAllListeners('error')
  stdout.on('error', error => {
    if (error.code !== 'EPIPE') failure ??= error
  })
  stderr.on('error', () => {})
  if (!(stdout instanceof Socket)) stdout._write = writeWhole

  process.on('exit', code => {
    if (!failure) return
    stderr.write(
      `Error: The output is incomplete: ${failure.message}.\n` +
        'This undid nothing. If the command changes something, see:  dcosctl run list\n',
    )
    if (code === 0) process.exitCode = 1
  })
}

/** Node ignores a short write to a file, which is all that a disk reports as it fills up. */
function writeWhole(chunk, _encoding, done) {
  try {
    for (let written = 0; written < chunk.length;) written += writeSync(process.stdout.fd, chunk, written)
  } catch (error) {
    return done(error)
  }
  done()
}
