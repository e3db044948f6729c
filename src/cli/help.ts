// The help: the commands by job, and for each command the kinds of clusters that it supports.
import { type Command, Help } from '@oclif/core'
import { formatClusterKindsWithFeature } from '../cluster/config/cluster-kinds.ts'
import type { ClusterFeature } from '../plan/facts/cluster-kind.ts'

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
    const flags = Object.fromEntries(
      Object.entries(command.flags).map(([name, flag]) => [name, withListedValues(flag)]),
    )
    return `${super.formatCommand({ ...command, flags, usage: command.usage ?? formatUsage(command) })}\n\n${clusterKindsText}`
  }
}

/** oclif's own line nests the flags that depend on each other, and so shows rules that don't hold. */
function formatUsage({ args, flags, strict }: Command.Loadable): string {
  const argumentTexts = Object.values(args).map(({ name, required, multiple }, index, all) => {
    const text = name.toUpperCase() + (multiple || (strict === false && index === all.length - 1) ? '...' : '')
    return required ? text : `[${text}]`
  })
  const requiredFlagTexts = Object.values(flags).flatMap(flag =>
    flag.required && flag.type === 'option'
      ? `--${flag.name}=${flag.helpValue ?? flag.options?.join('|') ?? 'TEXT'}`
      : [],
  )
  return [...argumentTexts, ...requiredFlagTexts, '[FLAGS]'].join(' ')
}

/** oclif joins the values into one word, which it then breaks anywhere. */
function withListedValues(flag: Command.Flag.Cached): Command.Flag.Cached {
  if (flag.type !== 'option' || flag.helpValue) return flag
  const { options, ...rest } = flag
  if (!options) return { ...rest, helpValue: 'TEXT' }
  return { ...rest, helpValue: 'VALUE', description: `${flag.description}\nvalues: ${options.join(', ')}` }
}
