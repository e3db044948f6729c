// `dcosctl check`: checks the health of the cluster.
import { Flags } from '@oclif/core'
import { BaseCommand, formatExitCodeHelp, stringArgumentWithoutStdin } from '../src/cli/base-command.ts'
import { listExplicitFlags, onlyForDcos } from '../src/cli/run-flags.ts'

export default class Check extends BaseCommand {
  static override summary = 'Check the health of the cluster.'
  static override description =
    `Checks change nothing on the cluster. An upgrade runs the basic checks before and after each node; --all adds the production checklist.

${formatExitCodeHelp({ CHECK_FAILED: 'at least one check failed' })}`
  static override examples = [
    '<%= config.bin %> check',
    { description: 'Go through the whole production checklist:', command: '<%= config.bin %> check --all' },
    {
      description: 'See what got worse since yesterday, if there are nightly backups:',
      command: '<%= config.bin %> check --since 24h',
    },
    { description: 'Run a single check:', command: '<%= config.bin %> check registrar-recovered' },
    {
      description: 'List what is wrong, in a script:',
      command: "<%= config.bin %> check --json | jq '.checks[] | select(.healthy | not)'",
    },
  ]
  static override args = {
    check: stringArgumentWithoutStdin({ description: 'name of a single check to run (default: the basic ones)' }),
  }
  static override flags = {
    all: Flags.boolean({ description: 'run every check' }),
    before: Flags.option({
      options: ['upgrade'] as const,
      description: 'run the checks that an upgrade begins with, and say whether it could start',
      exclusive: ['all', 'record', 'since', 'explain'],
    })(),
    'script-url': Flags.string({
      ...onlyForDcos,
      description: 'with --before: as for upgrade',
      helpValue: 'URL',
      dependsOn: ['before'],
    }),
    record: Flags.boolean({ description: 'save the current numbers on this host, for a later --since' }),
    since: Flags.string({
      description: 'show what got worse in this time, from the numbers that nightly backups and --record save',
      helpValue: '24h',
    }),
    'fail-on': Flags.option({
      options: ['error', 'warning', 'note'] as const,
      description: 'exit with 3 from this severity on',
      default: 'error' as const,
    })(),
    format: Flags.option({
      options: ['text', 'prometheus', 'junit'] as const,
      description: 'how to print the results',
      default: 'text' as const,
    })(),
    explain: Flags.string({
      description: 'say why a check matters, and where its limit comes from',
      helpValue: 'CHECK',
    }),
  }

  async run() {
    const { args, flags, metadata } = await this.parse(Check)
    const { runCheck } = await import('../src/entry/check.ts')
    const failOn = listExplicitFlags(flags, metadata).includes('fail-on') ? flags['fail-on'] : undefined
    return runCheck(this, {
      ...flags,
      scriptUrl: flags['script-url'],
      name: args.check,
      failOn,
      colours: this.hasColours(),
      isJson: this.jsonEnabled(),
    })
  }
}
