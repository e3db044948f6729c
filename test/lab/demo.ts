// The demo: starts a lab, tells the story in it and ends it again, however it goes. A failure is two sentences and a log, never a stack trace.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { parseArgs } from 'node:util'
import { defaultWrapColumns, wrapText } from '../../src/base/text/wrap.ts'
import { ensembleIntroduction, tellEnsembleStory } from './demo-ensemble.ts'
import { tellStory } from './demo-story.ts'
import { endCommand, log } from './demo-terminal.ts'
import { type Lab, labUp } from './lab.ts'
import { defaultDirectory } from './paths.ts'
import { down } from './start-supervisor.ts'

/** Tells bin/demo that the lab did not start, so that it may try the other one. */
const labDidNotStart = 75
/** Ended by Ctrl-C, as shells count. */
const stopped = 130
let stopping = false
const installed = '2.1.1'

const introduction = {
  full: `A DC/OS ${installed} cluster starts on this machine: 3 masters and 3 agents.
Each node is a container with its own systemd, sshd and disk. ZooKeeper is real;
Mesos, Marathon and the rest are simulated.`,
  light: `A DC/OS ${installed} cluster starts on this machine: 3 masters and 3 agents.
Each node is a folder with its own sshd and sudo. ZooKeeper is real; systemd,
Mesos, Marathon and the rest are simulated.`,
}

const stories = {
  dcos: { introduction, hosts: 0, tell: tellStory, command: 'bin/demo', page: 'runbooks/manual/tutorials/dcos.md' },
  zookeeper: {
    introduction: ensembleIntroduction,
    hosts: 6,
    tell: tellEnsembleStory,
    command: 'bin/demo --zookeeper',
    page: 'runbooks/manual/tutorials/zookeeper.md',
  },
}

const afterwards = (command: string) => ({
  gone: `Done. The cluster is gone.

  To play with one:       ${command} --keep`,
  kept: `Done. The cluster keeps running.

  To play with it:        npm run lab -- shell
  To end it:              npm run lab -- down`,
})

interface Options {
  readonly light: boolean
  readonly zookeeper: boolean
  readonly keep: boolean
  readonly dir: string
}

async function demo({ light, zookeeper, keep, dir }: Options): Promise<number> {
  const story = stories[zookeeper ? 'zookeeper' : 'dcos']
  log(story.introduction[light ? 'light' : 'full'])
  let lab: Lab | undefined
  try {
    lab = await labUp({
      dir,
      light,
      hosts: story.hosts,
      s3: false,
      version: installed,
      log: line => console.log(wrapText(`  ${line}`, defaultWrapColumns, '    ').join('\n')),
    })
    await story.tell(lab)
    if (!keep) await lab.down()
  } catch (error) {
    // Whoever stopped us ends the lab, too.
    if (stopping) return stopped
    const status = failed(error, { dir, atStart: lab === undefined })
    await lab?.down()
    return status
  }
  log(`${afterwards(story.command)[keep ? 'kept' : 'gone']}\n  For your own cluster:   ${story.page}`)
  return 0
}

function failed(error: unknown, { dir, atStart }: { readonly dir: string; readonly atStart: boolean }): number {
  const [what] = (error instanceof Error ? error.message : String(error)).split('\n')
  const log = join(relative('', dir), 'demo.log')
  mkdirSync(dir, { recursive: true })
  writeFileSync(log, `${error instanceof Error ? error.stack : error}\n`)
  process.stderr.write(`\n${atStart ? 'The cluster did not start' : 'The demo stopped'}: ${what}\nThe log is ${log}.\n`)
  return atStart ? labDidNotStart : 1
}

const { values } = parseArgs({
  options: {
    full: { type: 'boolean' },
    light: { type: 'boolean', default: false },
    zookeeper: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
    dir: { type: 'string', default: defaultDirectory },
  },
})
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, async () => {
    stopping = true
    endCommand()
    process.stderr.write('\nStopped. Ending the cluster …\n')
    await down(values.dir)
    process.exit(stopped)
  })
process.exitCode = await demo(values)
