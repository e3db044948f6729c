// Asks a host small questions that change nothing. Those that are asked at the same time share one script.

import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { OperationError } from '../../base/errors.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { shellQuote } from '../../base/text/shell-quote.ts'
import { formatScriptFailureReason } from '../../clients/ssh/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import type { FolderContents } from '../../formats/mesos/checkpoints.ts'
import { readTarEntries } from '../../formats/tar.ts'
import { inspectFoldersScript } from '../host/writable-folders.ts'

/** Of executors that have ended, an agent keeps the checkpoints for days. No more than this many are read. */
const maxEndedExecutors = 1000
const maxAnswerBytes = 256 * 1024 * 1024

export const hostProbesScript = withVariables(readScript(import.meta, 'probes.sh'), {
  inspectFoldersScript,
  maxEndedExecutors,
})

type ProbeName =
  | 'readFile'
  | 'listFolder'
  | 'fileMatches'
  | 'exists'
  | 'isUnchangedSince'
  | 'isMounted'
  | 'showUnits'
  | 'lookUp'
  | 'measureDisks'
  | 'measureHost'
  | 'inspectFolder'
  | 'probePorts'
  | 'runAs'
  | 'findProgramFault'
  | 'packFolder'
  | 'packContainers'
  | 'packCheckpoints'

interface ProbeAnswer {
  readonly exit: number
  readonly output: Buffer
}

export class HostProbes {
  readonly #host: Pick<Host, 'run'>
  readonly #answerByCall = new Map<string, Promise<ProbeAnswer>>()
  #queue: { readonly command: string; readonly deferred: PromiseWithResolvers<ProbeAnswer> }[] = []

  constructor(host: Pick<Host, 'run'>) {
    this.#host = host
  }

  /** Returns the output of a probe, or undefined if it fails. */
  async ask(probeName: ProbeName, ...probeArgs: readonly string[]): Promise<string | undefined> {
    const { exit, output } = await this.askForExit(probeName, ...probeArgs)
    return exit === 0 ? output.toString() : undefined
  }

  askForExit(probeName: ProbeName, ...args: readonly string[]): Promise<ProbeAnswer> {
    const command = [probeName, ...args.map(shellQuote)].join(' ')
    const cachedAnswer = this.#answerByCall.get(command)
    if (cachedAnswer) return cachedAnswer
    const deferred = Promise.withResolvers<ProbeAnswer>()
    this.#answerByCall.set(command, deferred.promise)
    // A tick that a promise schedules comes after all promises that are ready, and so after their questions.
    if (this.#queue.push({ command, deferred }) === 1) void Promise.resolve().then(() => process.nextTick(this.#send))
    return deferred.promise
  }

  /** Returns the entries that a probe packs. A folder that does not exist has none. */
  async unpack(probeName: ProbeName & `pack${string}`, remoteFolder: string): Promise<FolderContents> {
    const contents = { files: new Map<string, Buffer>(), links: new Map<string, string>(), folders: new Set<string>() }
    const { output } = await this.askForExit(probeName, remoteFolder)
    if (output.length === 0) return contents
    const tarBytes = gunzipSync(output, { maxOutputLength: maxAnswerBytes })
    for await (const tarEntry of readTarEntries(Readable.from([tarBytes]))) {
      const { name: entryPath, type, linkname } = tarEntry.header
      const entryBytes = await buffer(tarEntry)
      if (type === 'directory') contents.folders.add(entryPath.replace(/\/$/, ''))
      else if (type === 'symlink') contents.links.set(entryPath, linkname ?? '')
      else contents.files.set(entryPath, entryBytes)
    }
    return contents
  }

  readonly #send = async (): Promise<void> => {
    const batch = this.#queue
    this.#queue = []
    try {
      const ran = await this.#host.run(hostProbesScript, {
        purpose: 'looking at what its services need to start',
        runAs: 'root',
        args: batch.map(({ command }) => command),
        timeoutMs: 120_000,
        maxOutputBytes: maxAnswerBytes,
      })
      const replyLines = ran.stdout.trimEnd().split('\n')
      if (ran.exit !== 0 || replyLines.length !== batch.length) throw new OperationError(formatScriptFailureReason(ran))
      for (const [index, base64Line] of replyLines.entries()) {
        const answer = Buffer.from(base64Line, 'base64')
        batch[index]?.deferred.resolve({ exit: Number(answer.subarray(-4).toString()), output: answer.subarray(0, -4) })
      }
    } catch (error) {
      for (const { deferred } of batch) deferred.reject(error)
    }
  }
}
