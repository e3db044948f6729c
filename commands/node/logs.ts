// `dcosctl node logs`: prints a service's journal from many nodes, merged by time.
import { Flags } from '@oclif/core'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class NodeLogs extends BaseCommand {
  static override needs = 'shell' as const
  static override summary = "Print a service's log from many nodes, merged by time."
  static override examples = [
    {
      description: 'What the Mesos masters did during the last ten minutes:',
      command: '<%= config.bin %> node logs --masters --unit mesos-master',
    },
    {
      description: 'Follow an agent, starting an hour ago:',
      command: '<%= config.bin %> node logs a1 --unit mesos-slave --since 1h --follow',
    },
  ]
  static override usage = 'node logs [NODE... | --masters | --agents] [FLAGS]'
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a node; any number of them' }),
  }
  static override flags = {
    masters: Flags.boolean({ description: 'from all masters; in an ensemble: --members', aliases: ['members'] }),
    agents: Flags.boolean({ description: 'from all agents that Mesos lists' }),
    unit: Flags.string({
      description:
        "systemd unit; you can leave out `dcos-`. In an ensemble, the default is ZooKeeper's unit or container",
      helpValue: 'UNIT',
    }),
    since: Flags.string({ description: 'how far to go back', default: '10m', helpValue: 'TIME' }),
    follow: Flags.boolean({ description: 'keep printing new entries until you press Ctrl-C' }),
  }

  async run() {
    const { argv, flags } = await this.parse(NodeLogs)
    const { setTimeout: sleep } = await import('node:timers/promises')
    const { usageError } = await import('../../src/base/errors.ts')
    const { parseDurationFlag } = await import('../../src/cluster/config/duration-flag.ts')
    const { withCluster } = await import('../../src/cluster/open.ts')
    const { resolveNodeSelection } = await import('../../src/operations/nodes/choose-nodes.ts')
    const { exitCodeForFailedNodes } = await import('../../src/operations/nodes/exec.ts')
    const { formatJournalEntry, createMergedJournalReader } = await import(
      '../../src/operations/nodes/merged-journal-reader.ts'
    )
    const { watchForWriteFailure } = await import('../../src/cli/progress/stream-failure.ts')
    if (flags.follow && flags.json)
      throw usageError('--json needs an end, and --follow has none: pass only one of them.')
    const lookBackSeconds = parseDurationFlag('since', flags.since)
    return withCluster(flags, async ctx => {
      const selectedNodes = await resolveNodeSelection(ctx, { ...flags, names: argv.map(String) })
      const entriesForJson: import('../../src/operations/nodes/systemd-journal.ts').SystemdJournalEntry[] = []
      let seenCount = 0
      const journalReader = createMergedJournalReader(
        ctx,
        { nodes: selectedNodes, unit: flags.unit, since: lookBackSeconds },
        {
          entries: newEntries => {
            seenCount += newEntries.length
            // Print entries one by one: joined, they could exceed the maximum string length.
            for (const journalEntry of newEntries) {
              if (flags.json) entriesForJson.push(journalEntry)
              else this.printResult(formatJournalEntry(journalEntry))
            }
          },
          note: this.printNote,
        },
      )
      const stdoutFailureSignal = watchForWriteFailure(process.stdout)
      do await journalReader.read(flags.follow)
      while (flags.follow && (await sleep(1000, true)) && !stdoutFailureSignal.aborted)
      if (seenCount === 0)
        this.printNote(
          flags.unit === undefined
            ? `No entries within ${flags.since}. Is --since long enough?`
            : `No entries of ${flags.unit} within ${flags.since}. Is it the name of a unit, and is --since long enough?`,
        )
      process.exitCode = exitCodeForFailedNodes(journalReader.silent.length)
      return { entries: entriesForJson, failed: journalReader.silent }
    })
  }
}
