// Finds out what a trial start on a member would run, and whether its host has room for one.

import { estimateScratchHeapMb } from '../../../backup/verify/trial-restore/scratch-server.ts'
import { readScript } from '../../../base/shell/script.ts'
import { formatBytes } from '../../../base/text/format.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { inspectMemberHost } from '../../../cluster/discovery/ensemble.ts'
import type { InspectedMemberHost } from '../../../cluster/ensemble/installation.ts'
import { parseShownUnits } from '../../../formats/systemd/show.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ListeningSocket, parseListeningSockets } from '../listening-sockets.ts'
import { findWhyNextContainerIsUnknown } from './container-trial.ts'
import {
  describeStartByHand,
  describeStartByUnit,
  findWhyUnitDoesNotStart,
  type ServerStart,
  type UnitFacts,
} from './next-start.ts'
import { findSettingThatPreventsTrial, listRestrictions } from './unit-settings.ts'

const inspectScript = readScript(import.meta, 'scripts/inspect-host.sh')

const mebibyte = 1024 * 1024

/** What must stay free for the live server. */
const reservedMemoryBytes = 512 * mebibyte
export const reservedDiskBytes = 1024 * mebibyte

/** The memory of a JVM beside its heap, and the files that a trial writes beside its data. */
const overheadBytes = 256 * mebibyte
/** ZooKeeper allocates 64 MiB for each new log. */
const newLogsBytes = 128 * mebibyte

export interface TrialPreconditions {
  /** As the server sees it. Only a container sees other folders and ports than its host. */
  readonly setup: InspectedMemberHost
  readonly hostSetup: InspectedMemberHost
  /** The member's client port, as the server sees it. */
  readonly clientPort: number
  /** Why there can be no trial. */
  readonly skipReason: string | undefined
  /** True if that is nothing to repair: dcosctl has no trial for this kind of installation, or no server runs. */
  readonly isSkipExpected: boolean
  /** True if the live server logs in with Kerberos, for which a trial has no network. */
  readonly usesKerberos: boolean
  /** Why the server won't start, if that is clear without a trial. */
  readonly failure: string | undefined
  readonly start: ServerStart
  readonly beforeBoot: boolean
  readonly hasEmptyData: boolean
  /** The limits and protections of its unit that only systemd can apply, as `NAME=VALUE`. */
  readonly restrictions: readonly string[]
  readonly memoryLimitBytes: number
  readonly systemdVersion: number
  /** The ports of the live server and of other programs. In a network of its own, the trial can't run into them. */
  readonly liveSockets: readonly ListeningSocket[]
}

export async function inspectHostForTrial(
  ctx: ClusterContext,
  node: NodeName,
  { beforeBoot = false, hasEmptyData = false } = {},
): Promise<TrialPreconditions> {
  const [host, zookeeperSetup] = await Promise.all([ctx.hosts.host(node), inspectMemberHost(ctx, node)])
  const member = getEnsembleMember(ctx, node)
  const { process, dataDir, dataLogDir, container } = zookeeperSetup
  // Root starts a container, with nothing that its unit says.
  const {
    unit: unitName = '',
    runAs,
    start: configuredStartLine,
  } = member.container ? { runAs: 'root', unit: '', start: '' } : member
  const rawReport = await runScriptOrThrow(host, 'looking at its next start', inspectScript, {
    runAs: 'root',
    variables: {
      unit: unitName,
      user: runAs,
      pid: process?.pid ?? '',
      dataDir,
      dataLogDir,
      beforeBoot: String(beforeBoot),
      hasEmptyData: String(hasEmptyData),
      jaasFile: zookeeperSetup.properties?.get('java.security.auth.login.config') ?? '',
      podmanContainer: container?.runtime === 'podman' ? container.id : '',
    },
    timeoutMs: 60_000,
  })
  const linesBySection = Map.groupBy([...rawReport.matchAll(/^(\w+) (\S*) (.*)$/gm)], ([, sectionKind, , sectionKey]) =>
    `${sectionKind} ${sectionKey}`.trim(),
  )
  const readSections = (sectionName: string) =>
    (linesBySection.get(sectionName) ?? []).map(([, , base64Text = '']) => Buffer.from(base64Text, 'base64').toString())
  const readSection = (sectionName: string) => readSections(sectionName)[0]?.trim() ?? ''

  const [accountName, , , , , homeFolder = '', shell = ''] = readSection('account').split(':')
  const defaultEnvironment = [
    ...parseAssignments(readSection('defaults'), '\n'),
    ...(accountName ? Object.entries({ USER: accountName, LOGNAME: accountName, HOME: homeFolder, SHELL: shell }) : []),
  ]
  const systemdVersion = Number(/\d+/.exec(readSection('systemd'))?.[0])
  const readUnitFacts = (unitId: string): readonly UnitFacts[] =>
    parseShownUnits(readSection(`unit ${unitId}`)).map(shownUnit => ({
      ...{ unit: shownUnit, defaultEnvironment, systemdVersion, unitText: readSection(`files ${unitId}`) },
      readEnvironmentFiles: environmentFilePattern => readSections(`file ${environmentFilePattern}`),
    }))
  const [unitFacts] = readUnitFacts(unitName)
  const neededUnits = readSections('needed').flatMap(neededUnitName => readUnitFacts(neededUnitName))
  const serverStart = unitFacts
    ? describeStartByUnit(unitFacts, neededUnits)
    : configuredStartLine === undefined && process
      ? describeStartByHand(runAs, process.cwd, parseAssignments(readSection('environment'), '\0'), process.argv)
      : describeStartByHand(runAs, '/', defaultEnvironment, ['/bin/sh', '-c', configuredStartLine ?? ''])
  const unsupportedSetting = unitFacts && findSettingThatPreventsTrial(unitFacts.unitText)
  const unsupportedReason = unsupportedSetting
    ? `its unit has ${unsupportedSetting}=, which a trial can't imitate`
    : readSection('unsupported') || undefined
  const preTouchesHeap = process?.argv.includes('-XX:+AlwaysPreTouch') ?? false
  const { memoryLimitBytes: trialMemoryLimitBytes, shortageMessage } = measureSpace(
    readSection('sizes'),
    readSection('scratch') === 'tmpfs',
    preTouchesHeap,
  )
  return {
    setup: { ...zookeeperSetup, ...container?.ownSetup },
    hostSetup: zookeeperSetup,
    clientPort:
      [...(container?.publishedPorts ?? [])].find(([, { port }]) => port === member.clientPort)?.[0] ??
      member.clientPort,
    skipReason:
      unsupportedReason ??
      zookeeperSetup.whySettingsAreUnknown ??
      (container && member.unit ? await findWhyNextContainerIsUnknown(host, container, member.unit) : undefined) ??
      (readSection('lacks').split('\n')[0] || undefined) ??
      (Number.isNaN(systemdVersion) ? 'systemd does not answer there' : undefined) ??
      (unitFacts || process || configuredStartLine !== undefined ? shortageMessage : 'it is stopped, and has no unit'),
    isSkipExpected: unsupportedReason !== undefined || !(process || zookeeperSetup.whySettingsAreUnknown),
    usesKerberos: Number(readSection('kerberos')) > 0,
    failure: unitFacts && [unitFacts, ...neededUnits].map(findWhyUnitDoesNotStart).find(reason => reason !== undefined),
    start: serverStart,
    beforeBoot,
    hasEmptyData,
    // The files say nothing about a unit that systemd has not read again.
    restrictions: unitFacts?.unit.get('NeedDaemonReload') === 'no' ? listRestrictions(unitFacts.unitText) : [],
    memoryLimitBytes: trialMemoryLimitBytes,
    systemdVersion,
    liveSockets: parseListeningSockets(readSection('sockets')),
  }
}

const parseAssignments = (assignmentsText: string, separator: string): readonly (readonly [string, string])[] =>
  assignmentsText.split(separator).flatMap(assignment => {
    const [variableName = '', variableValue] = assignment.split(/=(.*)/s)
    return variableValue === undefined ? [] : [[variableName, variableValue] as const]
  })

/**
 * @param kibRow the KiB of available memory, of the live server, of free disk, of the files to copy and of their largest
 * snapshot
 * @param preTouchesHeap true if the JVM takes its whole heap at once
 */
export function measureSpace(
  kibRow: string,
  isScratchInMemory: boolean,
  preTouchesHeap: boolean,
): { readonly memoryLimitBytes: number; readonly shortageMessage: string | undefined } {
  const [memBytes = 0, live = 0, free = 0, files = 0, snapshot = 0] = kibRow.split(/\s+/).map(kib => Number(kib) * 1024)
  const neededDiskBytes = 2 * files + snapshot + newLogsBytes
  const heapBytes = Math.max(estimateScratchHeapMb(snapshot) * mebibyte, preTouchesHeap ? live : 0)
  const neededMemoryBytes = heapBytes + overheadBytes + (isScratchInMemory ? neededDiskBytes : 0)
  const describeShortage = (resourcePhrase: string, availableBytes: number, neededBytes: number) =>
    availableBytes >= neededBytes
      ? undefined
      : `it has ${formatBytes(availableBytes)} ${resourcePhrase}, and a trial needs ${formatBytes(neededBytes)}`
  return {
    memoryLimitBytes: Math.min(memBytes - reservedMemoryBytes, 2 * Math.max(neededMemoryBytes, live + overheadBytes)),
    shortageMessage:
      describeShortage('of memory available', memBytes, neededMemoryBytes + reservedMemoryBytes) ??
      describeShortage('free in /var/tmp', free, neededDiskBytes + reservedDiskBytes),
  }
}
