// The help: the commands by job, and for each command the kinds of clusters that it supports.
import { type Command, Help } from '@oclif/core'
import type { ClusterFeature } from '../plan/facts/cluster-kind.ts'
import { formatClusterKindsWithFeature } from './cluster-kinds.ts'

/** Each command and topic, under the job that it serves. */
const commandsByJob: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'START HERE': {
    init: 'Find the nodes of a cluster, and write its cluster file',
    status: 'Show how the cluster is, and what to do if something is wrong',
    backup: 'Take a backup; also list, verify, schedule and prune them',
    restore: 'Restore data from a backup, whole or in part',
    upgrade: 'Upgrade DC/OS or ZooKeeper, node by node',
  },
  'FIND OUT WHAT IS WRONG': {
    check: 'Run health checks, with an exit code for monitoring',
    inspect: 'Look into ZooKeeper and Mesos files without a running server',
    support: 'Collect versions, checks and logs in one archive',
  },
  REPAIR: {
    run: 'Show, continue or end an upgrade or restore that has paused',
    recover: 'Bring DC/OS back after losing most or all masters',
  },
  'LOOK AFTER NODES': {
    node: 'Patch, reboot, drain and reinstall nodes; read their logs',
    disk: "Show what fills the nodes' disks, and delete unused files",
    agent: 'Remove agents that no longer exist',
  },
  'LOOK AFTER APPS': {
    apps: 'Check, export, compare and deploy Marathon apps',
    frameworks: 'List and upgrade frameworks, and clean up after removed ones',
  },
  'SET UP YOUR SHELL': { completion: 'Print a script that completes commands and flags' },
}

export default class DcosctlHelp extends Help {
  protected override async showRootHelp(): Promise<void> {
    const sectionTexts = Object.entries(commandsByJob).map(([sectionTitle, commands]) =>
      [sectionTitle, ...Object.entries(commands).map(([name, summary]) => `  ${name.padEnd(12)}${summary}`)].join('\n'),
    )
    const footer = 'For flags, examples and subcommands, add --help to a command.'
    this.log([this.config.pjson.description, ...sectionTexts, footer].join('\n\n'))
  }

  protected override formatCommand(command: Command.Loadable): string {
    const clusterKindsText = `For ${formatClusterKindsWithFeature(command.needs as ClusterFeature | undefined)}.`
    return `${super.formatCommand(command).replace(/^ {2}\$ .*(?:\n {4}.*)*/m, usageText => this.#fit(usageText))}\n\n${clusterKindsText}`
  }

  /** Rewraps the usage line. oclif wraps it before inserting the command's name, so a long name overflows. */
  #fit(usageText: string): string {
    const [firstUsageLine = '', ...otherUsageLines] = usageText.split('\n')
    if (firstUsageLine.length <= this.opts.maxWidth) return usageText
    const wrapIndex = firstUsageLine.lastIndexOf(' [', this.opts.maxWidth)
    const overflowText = [firstUsageLine.slice(wrapIndex), ...otherUsageLines].map(line => line.trim()).join(' ')
    return `${firstUsageLine.slice(0, wrapIndex)}\n${this.indent(this.wrap(overflowText, 4), 4)}`
  }
}
