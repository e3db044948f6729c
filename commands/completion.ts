// `dcosctl completion`: prints the script that completes commands in a shell.
import { Args } from '@oclif/core'
import { BaseCommand } from '../src/cli/base-command.ts'

export default class Completion extends BaseCommand {
  static override summary = 'Print a script that completes commands, options and names in your shell.'
  static override examples = [
    { description: 'In ~/.bashrc:', command: 'source <(<%= config.bin %> completion bash)' },
    { description: 'In ~/.zshrc, after compinit:', command: 'source <(<%= config.bin %> completion zsh)' },
    { description: 'In ~/.config/fish/config.fish:', command: '<%= config.bin %> completion fish | source' },
  ]
  static override args = {
    shell: Args.string({ description: 'your shell', options: ['bash', 'zsh', 'fish'], required: true }),
  }

  async run() {
    const { args } = await this.parse(Completion)
    const { runCompletion } = await import('../src/entry/completion.ts')
    return runCompletion(this, args.shell)
  }
}
