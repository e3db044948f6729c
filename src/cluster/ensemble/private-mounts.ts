// Finds paths at which a server sees other files than we do, because its unit has mounts of its own.
import { readScript, type ScriptVariables } from '../../base/shell/script.ts'
import type { RunScriptOptions, ScriptHost } from '../../clients/ssh/host.ts'
import { parseKeyValues } from '../dcos/key-values.ts'
import type { ZookeeperProcess } from './processes.ts'

export const describePrivatePath = (path: string): string =>
  `the server has private mounts (PrivateTmp or BindPaths in its unit), so its ${path} is not the one that others see`

const compareWithProcessScript = readScript(import.meta, 'scripts/compare-mounts.sh')
export const showUnitMountsScript = readScript(import.meta, 'scripts/show-unit-mounts.sh')

/** Returns the first such path. It asks the running process, or else the unit. */
export async function findPrivatePath(
  host: ScriptHost,
  { process, unit }: { readonly process?: ZookeeperProcess | undefined; readonly unit?: string | undefined },
  paths: readonly string[],
  scriptOptions: RunScriptOptions,
): Promise<string | undefined> {
  const run = async (script: string, scriptVariables: ScriptVariables) =>
    (await host.run(script, { ...scriptOptions, variables: scriptVariables, args: paths })).stdout
  if (process)
    return process.hasOwnMounts
      ? paths[Number.parseInt(await run(compareWithProcessScript, { pid: process.pid }), 10)]
      : undefined
  return unit === undefined ? undefined : paths[findPathBelowPrivateMount(await run(showUnitMountsScript, { unit }))]
}

/** Returns the position of the first path, or -1. Of the mounts above a path, the deepest decides. */
export function findPathBelowPrivateMount(mountsOutput: string): number {
  const { getValue, getValues } = parseKeyValues(mountsOutput)
  const resolveLinks = (unresolvedPath: string) => getValue(`real ${unresolvedPath}`) ?? unresolvedPath
  const bindMounts = [...getValues('BindPaths'), ...getValues('BindReadOnlyPaths')]
    .flatMap(bindPathsText => bindPathsText.split(' ').filter(Boolean))
    .map(bindSpec => {
      const [sourcePath = '', targetPath = sourcePath] = bindSpec.replace(/^-/, '').split(':').map(resolveLinks)
      return { target: targetPath, isPrivate: sourcePath !== targetPath }
    })
  const privateTempFolders = getValues('PrivateTmp').some(setting => setting !== 'no') ? ['/tmp', '/var/tmp'] : []
  const sortedMounts = [...bindMounts, ...privateTempFolders.map(target => ({ target, isPrivate: true }))].toSorted(
    (a, b) => b.target.length - a.target.length,
  )
  return getValues('path').findIndex(
    candidatePath => sortedMounts.find(({ target }) => `${candidatePath}/`.startsWith(`${target}/`))?.isPrivate,
  )
}
