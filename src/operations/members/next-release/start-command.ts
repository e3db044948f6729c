// Works out where the command of a server's next start looks for ZooKeeper's jar. Pure.

import { basename, dirname, resolve } from 'node:path/posix'
import { listClassPath, type ZookeeperProcess } from '../../../cluster/ensemble/processes.ts'
import { listUnitFileValues } from '../../../formats/systemd/command-line.ts'
import type { ShownUnit } from '../../../formats/systemd/show.ts'

export interface NextCommand {
  /** A command of systemd or of a shell. It may hold secrets. */
  readonly text: string
  readonly variables: ReadonlyMap<string, string>
  readonly workingFolder: string
}

export interface JarSearch {
  /** The arguments of scripts/find-server-jar.sh, in the order in which Java would look. */
  readonly namedEntries: readonly string[]
  /** Those of the running server. They count if the command leaves its class path to a script, or to a variable. */
  readonly inheritedEntries: readonly string[]
  /** The script that makes the class path, if there is one. */
  readonly starter: string | undefined
}

type Variables = readonly (readonly [string, string])[]

const toWorkingFolder = (setting: string): string => resolve('/', setting.replace(/^[-!]/, ''))

/** @param fileVariables those of its environment files, which win over `Environment=` */
export function readLoadedCommand(unit: ShownUnit, fileVariables: Variables): NextCommand {
  const commands = unit.commands.filter(({ setting }) => setting === 'ExecStart')
  return {
    text: commands.flatMap(({ program, args }) => [program, ...args]).join(' '),
    variables: new Map([...unit.environment, ...fileVariables]),
    workingFolder: toWorkingFolder(unit.get('WorkingDirectory')),
  }
}

/** For files that systemd has not read yet. It could only show them after a write to /run. */
export function readCommandInFiles(unitText: string, fileVariables: Variables): NextCommand {
  const commands = listUnitFileValues(unitText, 'ExecStart').map(command => command.replace(/^[-@:+!]+/, ''))
  return {
    text: commands.join(' '),
    variables: new Map([...listAssignments(listUnitFileValues(unitText, 'Environment').join(' ')), ...fileVariables]),
    workingFolder: toWorkingFolder(listUnitFileValues(unitText, 'WorkingDirectory').at(-1) ?? ''),
  }
}

const listAssignments = (text: string): Variables =>
  [...text.matchAll(/(?:^|[\s;"'])(\w+)=["']?([^\s;"']*)/g)].map(([, name = '', value = '']) => [name, value])

/** A variable that only a file of the shell sets stays as it is. */
function expandVariables({ text, variables }: NextCommand): string {
  const values = new Map(variables)
  for (const [name, value] of listAssignments(text)) if (!value.includes('$')) values.set(name, value)
  return text.replaceAll(/\$+\{?(\w+)\}?/g, (reference, name: string) => values.get(name) ?? reference)
}

/** Where Apache's zkEnv.sh and Kafka's kafka-run-class.sh take jars from, seen from their folder. */
const jarFoldersByScript: ReadonlyMap<string, readonly string[]> = new Map([
  ['zkServer.sh', ['../share/zookeeper', '../lib', '..']],
  ['zookeeper-server-start.sh', ['../libs']],
])

const isJarOrWildcard = (path: string): boolean => /(\.jar|(^|\/)\*)$/.test(path)

function listEntriesOfWord(path: string): readonly string[] {
  if (isJarOrWildcard(path)) return [path]
  const jarFolders = jarFoldersByScript.get(basename(path)) ?? []
  return jarFolders.map(folder => `${resolve(dirname(path), folder)}/*.jar`)
}

/**
 * The scripts of Apache and Kafka list a folder at each start, and leave `bin/..` in the paths. Any other class path may
 * name one jar of several, so its folder counts only once that jar is gone.
 */
function listEntriesOfProcess(process: ZookeeperProcess | undefined): readonly string[] {
  if (!process) return []
  const classPath = listClassPath(process).filter(isJarOrWildcard)
  const entries = classPath.map(entry => resolve(process.cwd, entry))
  const releaseJars = classPath.filter(entry => /(^|\/)zookeeper-\d[^/]*\.jar$/.test(entry))
  const folders = releaseJars.map(jar => `${dirname(resolve(process.cwd, jar))}/*.jar`)
  const listsFolders = releaseJars.some(jar => jar.includes('bin/../'))
  return listsFolders ? [...folders, ...entries] : [...entries, ...folders]
}

/** Debian's init script and its zkServer.sh take the class path from /etc/zookeeper/conf/environment. */
const debianScripts = ['/etc/init.d/zookeeper', '/usr/share/zookeeper/bin/zkServer.sh']
const debianJar = '/usr/share/java/zookeeper.jar'

/** These run the program that their arguments name. */
const launcherPattern = /^((ba|da|k|z)?sh|env|nohup|setsid|sudo|su|runuser)$/

/** The command is not parsed as a shell would. Its paths are enough, in their order. */
export function planJarSearch(command: NextCommand, process: ZookeeperProcess | undefined): JarSearch {
  const text = expandVariables(command)
  const classPathVariable = command.variables.get('CLASSPATH') ?? ''
  const [, changedFolder = '.'] = /\bcd\s+["']?([^\s;&"'$]+)/.exec(text) ?? []
  const toPath = (word: string): string => resolve(command.workingFolder, changedFolder, word)
  const words = `${text} ${classPathVariable}`
    .replaceAll(/-javaagent:\S+/g, '')
    .split(/[\s:;"'()&|]+|(?<=(?:CLASSPATH|--class-path))=/)
    .filter(word => word !== '' && !word.includes('$'))

  const namedEntries = words.flatMap(word => (word.includes('/') ? listEntriesOfWord(toPath(word)) : []))
  const knownScript = words.find(word => word.includes('/') && jarFoldersByScript.has(basename(word)))
  const program = words.find(word => !launcherPattern.test(basename(word)) && !/^-|=/.test(word)) ?? ''
  const runsJava = basename(program) === 'java'
  const script = knownScript ?? (program.startsWith('/') && !runsJava ? program : undefined)
  const starter = script && toPath(script)

  // A path with a space is lost among the words, but is still the one that the server has.
  const hasSameClassPath = process && `${text} ${classPathVariable}`.includes(listClassPath(process).join(':'))
  const namesAllJars = runsJava && namedEntries.length > 0 && !text.includes('$') && !hasSameClassPath
  if (namesAllJars) return { namedEntries, inheritedEntries: [], starter }

  const isDebian = !process && debianScripts.includes(starter ?? '')
  return { namedEntries, inheritedEntries: isDebian ? [debianJar] : listEntriesOfProcess(process), starter }
}
