// The needs of each step from one version of ZooKeeper to another, from its release notes and its source. Pure.
// A rule belongs here only if it writes a setting, or knows what a trial start can't show or can't advise.

import { trustEmptySnapshotLine } from '../../../runbooks/upgrade-ensemble.ts'
import { isOlder, knowsCreate2InMulti } from '../../cluster/ensemble/releases.ts'
import { isZooFlagOn, maxPurgeIntervalMs, parsePurgeInterval } from '../../formats/zookeeper/zoo-cfg.ts'
import { omitFalse } from '../../plan/builders.ts'

/** The facts that decide which settings a running server needs for another version. */
export interface ServerFacts {
  readonly version: string
  /** Returns a setting of zoo.cfg, or else its system property. */
  getSetting(settingName: string): string | undefined
  readonly ownPorts: readonly number[]
  readonly portsOfOtherPrograms: readonly number[]
  /** False if dcosctl may not edit zoo.cfg, as in a container. */
  readonly hasOwnSettings?: boolean
  readonly hasSnapshot: boolean
  /** Also true if its JAAS file can't be read. */
  readonly mayUseDigestMd5: boolean
  readonly hasHeapLimit: boolean
  /** The folders of its class path, if logback would find no settings there, not even those beside zoo.cfg. */
  readonly foldersWithoutLogback?: readonly string[] | undefined
}

export interface VersionStepNeeds {
  /** Lines to add to zoo.cfg. None overrides what the operator has set. */
  readonly settingLines: readonly string[]
  /** Problems that only the operator can solve. */
  readonly problems: readonly string[]
  /** Problems with the scripts and files of Apache's archive. An install command may bring others. */
  readonly archiveProblems: readonly string[]
  readonly notes: readonly string[]
  readonly needsLogback: boolean
  /** Set if the new version needs a newer Java than the old one. */
  readonly minJavaVersion: number | undefined
}

const defaultAdminPort = 8080
const prometheusProvider = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider'

/** The four-letter words that 3.4 answers by default. From 3.5.3 on, only `srvr` is answered. */
const wordsOf34 = 'conf,cons,crst,dump,envi,gtmk,isro,mntr,ruok,srst,srvr,stat,stmk,wchs'

/** One server's step to the version `to`, and the questions that the rules ask about it. */
interface VersionStep {
  readonly server: ServerFacts
  readonly to: string
  /** Returns true if the server is older than this release, and `to` is not. */
  crosses(milestone: string): boolean
  isUnset(settingName: string): boolean
  isOn(settingName: string): boolean
}

interface NeededSetting {
  readonly line: string
  readonly reason: string
}

export function findVersionStepNeeds(server: ServerFacts, to: string): VersionStepNeeds {
  const step: VersionStep = {
    server,
    to,
    crosses: milestone => isOlder(server.version, milestone) && !isOlder(to, milestone),
    isUnset: settingName => server.getSetting(settingName) === undefined,
    isOn: settingName => isZooFlagOn(server.getSetting(settingName)),
  }
  const settings = settingRules.map(rule => rule(step)).filter(setting => setting !== undefined)

  const { hasOwnSettings = true } = server
  const settingNotes = settings.map(hasOwnSettings ? describeAddedSetting : describeSettingForContainer)
  return {
    settingLines: hasOwnSettings ? settings.map(({ line }) => line) : [],
    problems: listProblems(step),
    archiveProblems: listArchiveProblems(step),
    notes: [...settingNotes, ...listChangesOfBehaviour(step)],
    needsLogback: step.crosses('3.8.0'),
    minJavaVersion: step.crosses('3.10.0') ? 17 : undefined,
  }
}

const describeAddedSetting = ({ line, reason }: NeededSetting): string =>
  `${line.split('=')[0]} is set, because ${reason}.`

/** The part of a reason after its semicolon says what dcosctl does later, which it can't do in a container. */
const describeSettingForContainer = ({ line, reason }: NeededSetting): string =>
  `Give the new container ${line}, because ${reason.replace(/;.*/, '')}.`

const settingRules: readonly ((step: VersionStep) => NeededSetting | undefined)[] = [
  trustEmptySnapshot,
  keepFourLetterWords,
  keepAdminServerOff,
  keepAdminServerOn,
  keepMetricsPort,
  keepFipsModeOff,
]

function trustEmptySnapshot({ server, to, crosses, isOn }: VersionStep): NeededSetting | undefined {
  if (!crosses('3.5.0')) return undefined
  // If an abandoned run has left the setting on, this run adopts the line, so that it is removed in the end.
  if (server.hasSnapshot && !isOn('snapshot.trust.empty')) return undefined
  const reason = `${to} does not start from logs without a snapshot; it is removed once there is one`
  return { line: trustEmptySnapshotLine, reason }
}

function keepFourLetterWords({ to, crosses, isUnset }: VersionStep): NeededSetting | undefined {
  if (!crosses('3.5.3') || !isUnset('4lw.commands.whitelist')) return undefined
  return { line: `4lw.commands.whitelist=${wordsOf34}`, reason: `${to} would no longer answer your monitoring` }
}

function keepAdminServerOff({ server, to, crosses, isUnset }: VersionStep): NeededSetting | undefined {
  if (!isUnset('admin.enableServer') || !isUnset('admin.serverPort')) return undefined
  const startsAdminServerByDefault = !isOlder(to, '3.5.0') && isOlder(to, '3.10.0')
  if (!startsAdminServerByDefault) return undefined

  const line = 'admin.enableServer=false'
  if (server.portsOfOtherPrograms.includes(defaultAdminPort)) return { line, reason: 'another program has port 8080' }
  if (crosses('3.5.0')) return { line, reason: `${to} would open an HTTP server on port 8080` }
  return undefined
}

function keepAdminServerOn(step: VersionStep): NeededSetting | undefined {
  if (!losesAdminServer(step) || !step.isUnset('admin.enableServer')) return undefined
  return { line: 'admin.enableServer=true', reason: describeAdminServerLoss(step) }
}

function keepMetricsPort({ server, to, crosses, isUnset }: VersionStep): NeededSetting | undefined {
  const usesPrometheus = server.getSetting('metricsProvider.className') === prometheusProvider
  if (!crosses('3.10.0') || !usesPrometheus || !isUnset('metricsProvider.httpPort')) return undefined
  return { line: 'metricsProvider.httpPort=7000', reason: `${to} has no default for it, and would not start` }
}

/** From 3.9 on, FIPS mode is on by default. */
function keepFipsModeOff(step: VersionStep): NeededSetting | undefined {
  const { to, crosses, isUnset, isOn } = step
  if (!isUnset('fips-mode') || isOlder(to, '3.9.0')) return undefined

  const line = 'fips-mode=false'
  if (losesDigestMd5(step)) return { line, reason: `${to} would end logins with DIGEST-MD5` }
  if (!isOn('sslQuorum') || !crosses('3.9.0')) return undefined
  if (isOlder(to, '3.9.6')) return { line, reason: `${to} would not check the others' host names` }
  return { line, reason: `${to} would check the others' host names by other rules` }
}

/** Up to 3.9, every value of `admin.enableServer` but `false` turns the AdminServer on. From 3.10 on, only `true` does. */
function losesAdminServer({ server, crosses, isOn }: VersionStep): boolean {
  if (!crosses('3.10.0') || isOn('admin.enableServer')) return false
  if (isOlder(server.version, '3.5.0') || server.getSetting('admin.enableServer') === 'false') return false
  return server.ownPorts.includes(getAdminPort(server))
}

const getAdminPort = (server: ServerFacts): number => Number(server.getSetting('admin.serverPort') ?? defaultAdminPort)

const describeAdminServerLoss = ({ server, to }: VersionStep): string =>
  `${to} would close the AdminServer on port ${getAdminPort(server)}`

/** With these releases, FIPS mode ends logins that use DIGEST-MD5. */
const losesDigestMd5 = ({ server, crosses }: VersionStep): boolean =>
  server.mayUseDigestMd5 && ['3.8.5', '3.9.4', '3.9.6'].some(crosses)

function gainsHostnameCheck({ server, crosses, isUnset, isOn }: VersionStep): boolean {
  const isFipsModeOn = isUnset('fips-mode') ? !isOlder(server.version, '3.9.0') : isOn('fips-mode')
  if (!isOn('sslQuorum') || !isFipsModeOn) return false
  if (server.getSetting('ssl.quorum.hostnameVerification')?.toLowerCase() === 'false') return false
  return ['3.8.7', '3.9.6'].some(crosses)
}

function listProblems(step: VersionStep): readonly string[] {
  const { server, to, crosses, isUnset, isOn } = step
  const problems: string[] = []
  if (losesDigestMd5(step) && isOn('fips-mode'))
    problems.push(`with fips-mode=true, ${to} does not use DIGEST-MD5; set it to false`)
  if (crosses('3.6.0') && isOn('multiAddress.enabled'))
    problems.push('multiAddress.enabled splits the ensemble; set it afterwards')
  if (crosses('3.10.0') && getPurgeIntervalMs(server) > maxPurgeIntervalMs)
    problems.push(`${to} miscounts an autopurge.purgeInterval above 596 hours, and may never purge; lower it`)
  if (losesAdminServer(step) && !isUnset('admin.enableServer'))
    problems.push(`${describeAdminServerLoss(step)}; set admin.enableServer to true or false`)
  return problems
}

const getPurgeIntervalMs = (server: ServerFacts): number =>
  parsePurgeInterval(server.getSetting('autopurge.purgeInterval') ?? '')?.ms ?? 0

function listArchiveProblems({ server, to, crosses }: VersionStep): readonly string[] {
  if (!crosses('3.8.0') || server.foldersWithoutLogback === undefined) return []

  const [folder] = server.foldersWithoutLogback
  const advice =
    folder === undefined ? 'add the folder of zoo.cfg to its class path, and restart it' : `put one into ${folder}`
  return [`${to} would find no logback.xml, and log every request; ${advice}`]
}

function listChangesOfBehaviour(step: VersionStep): readonly string[] {
  const { server, to, crosses, isUnset, isOn } = step
  const notes: string[] = []
  if (crosses('3.5.0') && !server.hasHeapLimit)
    notes.push(
      `The zkServer.sh of ${to} limits the heap to 1000 MB. For more, set ZK_SERVER_HEAP in zookeeper-env.sh first.`,
    )
  if (crosses('3.8.0')) notes.push(`${to} reads logback.xml, and ignores log4j.properties.`)
  if (['3.8.6', '3.9.5'].some(crosses) && !isUnset('secureClientPort'))
    notes.push(
      `Java clients with the library of ${to} don't look up a server in reverse DNS: its certificate must have the name that they use.`,
    )
  if (gainsHostnameCheck(step))
    notes.push(
      `${to} checks the other members' host names in FIPS mode too: their certificates must have the names in zoo.cfg.`,
    )
  if (crosses('3.10.0'))
    notes.push(
      `${to} deletes a container znode that has had no child for its first 5 minutes. To keep those, give Java -Dznode.container.maxNeverUsedIntervalMs=0.`,
    )
  if (crosses('3.10.0') && isOn('sslQuorum'))
    notes.push(
      `${to} does not look up the other members in reverse DNS: their certificates must have the names in zoo.cfg.`,
    )
  return notes
}

/** Says until when `oldVersion` can read what `newVersion` has written. */
export function describeRollbackLimit(oldVersion: string, newVersion: string): string {
  if (isOlder(oldVersion, '3.5.0') && !isOlder(newVersion, '3.5.0'))
    return `until a client uses what ${oldVersion} can't replay: containers, TTL znodes, reconfig, or a create that returns a stat. That can happen as soon as ${newVersion} leads`

  const limitClauses = omitFalse(
    isOlder(oldVersion, '3.6.0') && !isOlder(newVersion, '3.6.0') && 'you turn on snapshot.compression.method',
    !knowsCreate2InMulti(oldVersion) &&
      knowsCreate2InMulti(newVersion) &&
      `a client's multi has a create that returns a stat, which can happen as long as ${newVersion} leads`,
  )
  return limitClauses.length > 0 ? `until ${limitClauses.join(', or ')}` : 'as long as you keep the old programs'
}
