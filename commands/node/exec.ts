// `dcosctl node exec`: runs a command on many nodes in parallel.

import { Flags } from '@oclif/core'
import { suggest } from '../../src/base/text/suggestion.ts'
import { BaseCommand, stringArgumentWithoutStdin } from '../../src/cli/base-command.ts'

export default class NodeExec extends BaseCommand {
  static override needs = 'shell' as const
  static override summary = 'Run a command on many nodes at the same time.'
  static override description =
    `Each line of output begins with the name of its node. Quote the command if it needs a shell, for example for a pipe.
To restart nodes, use \`dcosctl node restart\`: it never takes down too many at once.

The exit code is 0 if the command succeeded everywhere, else 200 plus the number of nodes on which it failed (at most 254).`
  static override examples = [
    '<%= config.bin %> node exec --masters -- uptime',
    {
      description: 'With a pipe, as root, on two nodes:',
      command: "<%= config.bin %> node exec a1 a2 --sudo -- 'dmesg | tail -n 3'",
    },
  ]
  static override usage = 'node exec [NODE... | --masters | --agents] [FLAGS] -- COMMAND'
  static override strict = false
  static override args = {
    node: stringArgumentWithoutStdin({ description: 'name or address of a node; any number of them' }),
  }
  static override flags = {
    masters: Flags.boolean({ description: 'on all masters; in an ensemble: --members', aliases: ['members'] }),
    agents: Flags.boolean({ description: 'on all agents that Mesos lists' }),
    sudo: Flags.boolean({ description: 'as root, not as the login user' }),
    stdin: Flags.boolean({ description: 'send your input, up to 16 MiB, to the command on every node' }),
    timeout: Flags.string({
      description: 'stop the command on a node after this time',
      default: '1m',
      helpValue: 'TIME',
    }),
  }

  async run() {
    const dashIndex = this.argv.indexOf('--')
    const commandWords = dashIndex === -1 ? [] : this.argv.slice(dashIndex + 1)
    const { argv, flags } = await this.parse(NodeExec, dashIndex === -1 ? this.argv : this.argv.slice(0, dashIndex))
    const { usageError } = await import('../../src/base/errors.ts')
    const { parseDurationFlag } = await import('../../src/cluster/config/duration-flag.ts')
    const { withCluster } = await import('../../src/cluster/open.ts')
    const { resolveNodeSelection } = await import('../../src/operations/nodes/choose-nodes.ts')
    const { execOnNodes, exitCodeForFailedNodes, hasExecFailed } = await import('../../src/operations/nodes/exec.ts')
    const { readExecInput } = await import('../../src/operations/nodes/exec-input.ts')
    const { prefixLinesWithNode, formatExecFailures } = await import('../../src/operations/nodes/exec-text.ts')
    const { writeStderr } = await import('../../src/base/text/terminal.ts')
    if (commandWords.length === 0)
      throw usageError('There is no command to run.', suggest`put it after two dashes:  dcosctl node exec m1 -- uptime`)
    // Use at least 1 second, because the node treats a timeout of 0 as no limit.
    const timeoutSeconds = Math.max(1, parseDurationFlag('timeout', flags.timeout))
    const stdin = await readExecInput(flags.stdin)
    const execRequest = { command: commandWords, runAs: flags.sudo ? 'root' : 'login', timeoutSeconds, stdin } as const
    return withCluster(flags, async ctx => {
      const selectedNodes = await resolveNodeSelection(ctx, { ...flags, names: argv.map(String) })
      const nodeResults = await execOnNodes(ctx, selectedNodes, execRequest, nodeResult => {
        if ('error' in nodeResult || this.jsonEnabled()) return
        this.printResult(prefixLinesWithNode(nodeResult.node, nodeResult.stdout))
        writeStderr(prefixLinesWithNode(nodeResult.node, nodeResult.stderr))
      })
      const failureText = formatExecFailures(nodeResults)
      if (failureText) writeStderr(`${failureText}\n`)
      const failedCount = nodeResults.filter(hasExecFailed).length
      process.exitCode = exitCodeForFailedNodes(failedCount)
      return { failed: failedCount, nodes: nodeResults }
    })
  }
}
