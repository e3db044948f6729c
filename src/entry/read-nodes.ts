// The `node` commands that make no plan: `list`, `diff`, `trust`, `logs` and `exec`.

import { setTimeout as sleep } from 'node:timers/promises'
import { DcosctlError, errorMessage, toErrorJson, usageError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { writeStderr } from '../base/text/terminal.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import { readExecInput } from '../cli/exec-input.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { watchForWriteFailure } from '../cli/progress/stream-failure.ts'
import { parseDurationFlag } from '../cluster/config/duration-flag.ts'
import { type NodeSelection, resolveNodeSelection } from '../operations/nodes/choose-nodes.ts'
import { reportNodeChanges } from '../operations/nodes/diff-node.ts'
import { execOnNodes, exitCodeForFailedNodes, hasExecFailed } from '../operations/nodes/exec.ts'
import { formatExecFailures, prefixLinesWithNode } from '../operations/nodes/exec-text.ts'
import { listAgents } from '../operations/nodes/list-agents.ts'
import { listMasters } from '../operations/nodes/list-masters.ts'
import { createMergedJournalReader, formatJournalEntry } from '../operations/nodes/merged-journal-reader.ts'
import { formatNodeTables } from '../operations/nodes/node-tables.ts'
import type { SystemdJournalEntry } from '../operations/nodes/systemd-journal.ts'
import { trustNodeHostKey } from '../operations/nodes/trust-node.ts'

export const runNodeList = (command: BaseCommand, flags: ConfigFlag) =>
  withCluster(flags, async ctx => {
    const [mastersResult, agentsResult] = await Promise.allSettled([listMasters(ctx), listAgents(ctx)])
    if (mastersResult.status === 'rejected') throw mastersResult.reason
    const nodes = [...mastersResult.value, ...(agentsResult.status === 'fulfilled' ? agentsResult.value : [])]
    command.printResult(formatNodeTables(nodes, command.hasColours()))
    if (agentsResult.status === 'fulfilled') return { cluster: ctx.file.cluster, nodes }
    const what = `The agents can't be listed: ${errorMessage(agentsResult.reason)}.`
    const error = new DcosctlError('CHECK_FAILED', { what, next: [suggest`see what is wrong:  dcosctl check`] })
    command.showFailure(error)
    return { cluster: ctx.file.cluster, nodes, ...toErrorJson(error) }
  })

export async function runNodeDiff(
  command: BaseCommand,
  node: string,
  flags: ConfigFlag & { readonly peer?: string | undefined },
) {
  return command.report(await withCluster(flags, ctx => reportNodeChanges(ctx, node, flags.peer)))
}

export async function runNodeTrust(
  command: BaseCommand,
  node: string,
  flags: ConfigFlag & { readonly fingerprint?: string | undefined },
) {
  const trustResult = await withCluster(flags, ctx => trustNodeHostKey(ctx, node, flags.fingerprint))
  const { node: nodeName, saved: savedKey } = trustResult
  command.printResult(
    savedKey
      ? suggest`The new key of ${nodeName} is in ${savedKey.file}.\nLook again:  dcosctl status`
      : `The key of ${nodeName} has not changed.`,
  )
  return trustResult
}

interface LogsFlags extends ConfigFlag, NodeSelection {
  readonly unit?: string | undefined
  readonly since: string
  readonly follow: boolean
}

export async function runNodeLogs(command: BaseCommand, flags: LogsFlags) {
  if (flags.follow && command.jsonEnabled())
    throw usageError('--json needs an end, and --follow has none: pass only one of them.')
  const lookBackSeconds = parseDurationFlag('since', flags.since)
  return withCluster(flags, async ctx => {
    const selectedNodes = await resolveNodeSelection(ctx, flags)
    const entriesForJson: SystemdJournalEntry[] = []
    let seenCount = 0
    const journalReader = createMergedJournalReader(
      ctx,
      { nodes: selectedNodes, unit: flags.unit, since: lookBackSeconds },
      {
        entries: newEntries => {
          seenCount += newEntries.length
          // Print entries one by one: joined, they could exceed the maximum string length.
          for (const journalEntry of newEntries) {
            if (command.jsonEnabled()) entriesForJson.push(journalEntry)
            else command.printResult(formatJournalEntry(journalEntry))
          }
        },
        note: command.printNote,
      },
    )
    const stdoutFailureSignal = watchForWriteFailure(process.stdout)
    do await journalReader.read(flags.follow)
    while (flags.follow && (await sleep(1000, true)) && !stdoutFailureSignal.aborted)
    if (seenCount === 0)
      command.printNote(
        flags.unit === undefined
          ? `No entries within ${flags.since}. Is --since long enough?`
          : `No entries of ${flags.unit} within ${flags.since}. Is it the name of a unit, and is --since long enough?`,
      )
    process.exitCode = exitCodeForFailedNodes(journalReader.silent.length)
    return { entries: entriesForJson, failed: journalReader.silent }
  })
}

interface ExecFlags extends ConfigFlag, NodeSelection {
  readonly timeout: string
  readonly stdin: boolean
  readonly sudo: boolean
}

export async function runNodeExec(command: BaseCommand, commandWords: readonly string[], flags: ExecFlags) {
  if (commandWords.length === 0)
    throw usageError('There is no command to run.', suggest`put it after two dashes:  dcosctl node exec m1 -- uptime`)
  // Use at least 1 second, because the node treats a timeout of 0 as no limit.
  const timeoutSeconds = Math.max(1, parseDurationFlag('timeout', flags.timeout))
  const stdin = await readExecInput(flags.stdin)
  const execRequest = { command: commandWords, runAs: flags.sudo ? 'root' : 'login', timeoutSeconds, stdin } as const
  return withCluster(flags, async ctx => {
    const selectedNodes = await resolveNodeSelection(ctx, flags)
    const nodeResults = await execOnNodes(ctx, selectedNodes, execRequest, nodeResult => {
      if ('error' in nodeResult || command.jsonEnabled()) return
      command.printResult(prefixLinesWithNode(nodeResult.node, nodeResult.stdout))
      writeStderr(prefixLinesWithNode(nodeResult.node, nodeResult.stderr))
    })
    const failureText = formatExecFailures(nodeResults)
    if (failureText) writeStderr(`${failureText}\n`)
    const failedCount = nodeResults.filter(hasExecFailed).length
    process.exitCode = exitCodeForFailedNodes(failedCount)
    return { failed: failedCount, nodes: nodeResults }
  })
}
