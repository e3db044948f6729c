// Finds paths at which a server sees other files than we do, because its unit has mounts of its own.
import { readScript, type ScriptVariables } from '../../base/shell/script.ts'
import type { Host, RunScriptOptions } from '../../clients/ssh/host.ts'
import { parseKeyValues } from '../dcos/key-values.ts'
import type { ZookeeperProcess } from './processes.ts'

export const describePrivatePath = (path: string): string =>
  `the server has private mounts (PrivateTmp or BindPaths in its unit), so its ${path} is not the one that others see`

const compareWithProcessScript = readScript(import.meta, 'scripts/compare-mounts.sh')
export const showUnitMountsScript = readScript(import.meta, 'scripts/show-unit-mounts.sh')

/** Returns the first such path. It asks the running process, or else the unit. */
export async function findPrivatePath(
  host: Host,
  { process, unit }: { readonly process?: ZookeeperProcess | undefined; readonly unit?: string | undefined },
  paths: readonly string[],
  options: RunScriptOptions,
): Promise<string | undefined> {
  const run = async (script: string, variables: ScriptVariables) =>
    (await host.run(script, { ...options, variables, args: paths })).stdout
  if (process)
    return process.hasOwnMounts
      ? paths[Number.parseInt(await run(compareWithProcessScript, { pid: process.pid }), 10)]
      : undefined
  return unit === undefined ? undefined : paths[findPathBelowPrivateMount(await run(showUnitMountsScript, { unit }))]
}

/** Returns the position of the first path, or -1. Of the mounts above a path, the deepest decides. */
export function findPathBelowPrivateMount(output: string): number {
  const { value, values } = parseKeyValues(output)
  const resolveLinks = (path: string) => value(`real ${path}`) ?? path
  const bindMounts = [...values('BindPaths'), ...values('BindReadOnlyPaths')]
    .flatMap(list => list.split(' ').filter(Boolean))
    .map(entry => {
      const [source = '', target = source] = entry.replace(/^-/, '').split(':').map(resolveLinks)
      return { target, isPrivate: source !== target }
    })
  const temporary = values('PrivateTmp').some(setting => setting !== 'no') ? ['/tmp', '/var/tmp'] : []
  const deepestFirst = [...bindMounts, ...temporary.map(target => ({ target, isPrivate: true }))].toSorted(
    (a, b) => b.target.length - a.target.length,
  )
  return values('path').findIndex(
    path => deepestFirst.find(({ target }) => `${path}/`.startsWith(`${target}/`))?.isPrivate,
  )
}
