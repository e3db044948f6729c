// Lets the process exit even if an abandoned call to a store never returns.

const pending = { file: 0, network: 0 }

export async function trackPendingStoreCall<T>(callKind: keyof typeof pending, runCall: () => Promise<T>): Promise<T> {
  pending[callKind] += 1
  try {
    return await runCall()
  } finally {
    pending[callKind] -= 1
  }
}

/**
 * Forces the process to exit, once its output is flushed, if a call to a store is still pending. Call this at the end
 * of a command. Does nothing if the process exits on its own.
 */
export function exitEvenIfStoreCallsHang(): void {
  setInterval(() => {
    const isOutputFlushed = process.stdout.writableLength + process.stderr.writableLength === 0
    if (isOutputFlushed && pending.file + pending.network > 0) exitNow()
  }, 500).unref()
}

/**
 * Exits at once. The normal exit of Node.js joins its threads, and so waits for a mount that hangs; execve(2) kills the
 * threads.
 */
function exitNow(): never {
  if (pending.file > 0)
    process.once('exit', () => process.execve?.('/bin/sh', ['sh', '-c', `exit ${Number(process.exitCode ?? 0)}`], {}))
  process.exit()
}
