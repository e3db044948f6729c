// `dcosctl apps lint`: finds mistakes and risks in app definitions, in files or deployed.
import { Args, Flags } from '@oclif/core'
import { BaseCommand, formatExitCodeHelp } from '../../src/cli/base-command.ts'

export default class AppsLint extends BaseCommand {
  static override needs = 'marathon' as const
  static override summary = 'Find mistakes and risks in Marathon apps, pods and groups.'
  static override description =
    `Reads JSON or YAML files, or all apps of the running cluster. Values of environment variables are never shown.
To allow something, write a file apps-lint.yaml next to the definitions:
exceptions: [{ rule: single-instance, app: /cron, reason: it must not run twice }]

${formatExitCodeHelp({ CHECK_FAILED: 'there are findings at or above --fail-on' })}`
  static override examples = [
    '<%= config.bin %> apps lint apps/',
    {
      description: 'Before you deploy, check whether the apps fit the agents:',
      command: '<%= config.bin %> apps lint apps/ --live',
    },
    {
      description: 'Check all running apps, except for what you allow in git:',
      command: '<%= config.bin %> apps lint --live --exceptions apps/apps-lint.yaml',
    },
    { description: 'Why does a rule matter?', command: '<%= config.bin %> apps lint --explain image-latest' },
  ]
  static override strict = false
  static override args = { file: Args.string({ description: 'file or folder with definitions; any number of them' }) }
  static override flags = {
    live: Flags.boolean({ description: 'check all running apps, or whether the apps in the files fit the agents' }),
    'fail-on': Flags.option({
      options: ['error', 'warning', 'note'] as const,
      description: 'exit with 3 from this severity on',
      default: 'warning' as const,
    })(),
    fix: Flags.boolean({
      description: 'correct what can be corrected without changing how the apps run',
      exclusive: ['live'],
    }),
    exceptions: Flags.string({
      description: 'read more exceptions from this file, written like apps-lint.yaml',
      helpValue: 'FILE',
    }),
    format: Flags.option({
      options: ['text', 'sarif'] as const,
      description: 'SARIF is for tools that show findings beside the code',
      default: 'text' as const,
    })(),
    explain: Flags.string({ description: 'say why a rule matters', helpValue: 'RULE' }),
  }

  async run() {
    const { argv, flags } = await this.parse(AppsLint)
    const { runAppsLint } = await import('../../src/entry/read-apps.ts')
    return runAppsLint(this, argv.map(String), flags)
  }
}
