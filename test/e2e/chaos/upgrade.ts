// An upgrade that goes on through all of it: resumed where it paused, begun again where only a person could go on.
import { setTimeout as pause } from 'node:timers/promises'
import type { Operator } from '../helpers/operator.ts'
import type { Told } from './judge.ts'

/** Milliseconds between two attempts; a person would take longer. */
const breath = 2000

/** An operator who resumes a run that often gives it up. */
const mostResumes = 6

/** Seconds. A run takes as long as its nodes; this only ends one that hangs. */
const within = 600

/** Until the signal, or until all nodes have the new version. */
export async function upgradeMeanwhile(
  operator: Operator,
  judge: (told: Told) => void,
  signal: AbortSignal,
): Promise<void> {
  const type = async (args: readonly string[]) => {
    const began = performance.now()
    const command = operator.start(args)
    const stop = () => command.kill('SIGINT')
    signal.addEventListener('abort', stop)
    const timer = setTimeout(() => command.kill('SIGKILL'), within * 1000)
    const ended = await command.ended
    clearTimeout(timer)
    signal.removeEventListener('abort', stop)
    judge({ ...ended, args, took: (performance.now() - began) / 1000, within })
    return ended.exit
  }
  let resumes = 0
  let args: readonly string[] = ['upgrade', '--confirm', 'lab']
  while (!signal.aborted) {
    const exit = await type(args)
    if (exit === 0 && args[1] !== 'abandon') return
    const isPaused = exit >= 20 || args[0] === 'run'
    resumes = isPaused ? resumes + 1 : 0
    if (args[1] === 'abandon' && exit === 0) args = ['upgrade', '--confirm', 'lab']
    else if (exit === 22 || resumes > mostResumes) args = ['run', 'abandon', '--reason', 'too much trouble']
    else if (isPaused) args = ['run', 'resume']
    await pause(breath, undefined, { signal }).catch(() => undefined)
  }
}
