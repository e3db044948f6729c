// Finds the systemd unit that starts a container, and the containers that would stop with it.
import { dirname } from 'node:path/posix'
import { readScript } from '../../../base/shell/script.ts'
import type { Host } from '../../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import { parseKeyValues } from '../../dcos/key-values.ts'
import type { Container } from './facts.ts'

const listCommandsScript = readScript(import.meta, 'scripts/list-unit-commands.sh')

export interface StartingUnit {
  readonly unit: string
  /** False only if its last start has kept the container. */
  readonly mayRecreate: boolean
  readonly otherContainers: readonly string[]
}

/** These run any container, or anybody's commands. */
const sharedUnits = /^(docker|containerd|podman(-restart)?|sshd?|crond?|rc-local|cloud-.*|user@.*|dcosctl-.*)\.service$/

export function parseStartingUnit(
  container: Pick<Container, 'name' | 'labels' | 'createdAt' | 'isRemovedAtStop'>,
  output: string,
): StartingUnit | undefined {
  const { getValue, getValues } = parseKeyValues(output)
  const composeFolder = container.labels['com.docker.compose.project.working_dir']
  for (const line of getValues('command')) {
    const [unit = '', folder = '', ...words] = line.split(/[\s=]+/)
    const has = (pattern: RegExp) => words.some(word => pattern.test(word))
    if (sharedUnits.test(unit) || !has(/^(run|start|up)$|\/conmon$/) || has(/^--exec$/)) continue
    const namesIt = words.some(
      (word, index) => word === container.name && (has(/^start$/) || ['--name', '-n'].includes(words[index - 1] ?? '')),
    )
    const wasKept = Date.parse(container.createdAt) < Date.parse(getValue(`started ${unit}`) ?? '')
    const mayRecreate = !wasKept || !has(/^start$/) || container.isRemovedAtStop
    if (namesIt && !has(/compose$/)) return { unit, mayRecreate, otherContainers: [] }
    if (composeFolder && has(/compose$/) && [folder, ...words, ...words.map(dirname)].includes(composeFolder))
      return { unit, mayRecreate: true, otherContainers: getValues('sibling').filter(name => name !== container.name) }
  }
  return undefined
}

export async function findStartingUnit(host: Host, container: Container): Promise<StartingUnit | undefined> {
  const output = await runScriptOrThrow(host, 'looking for the unit of its container', listCommandsScript, {
    runAs: 'root-if-allowed',
    variables: { runtime: container.runtime, project: container.labels['com.docker.compose.project'] ?? '' },
    timeoutMs: 30_000,
  })
  return parseStartingUnit(container, output)
}
