// What each step from one version of ZooKeeper to another needs, from its release notes and its source. Pure.
// A rule belongs here only if it writes a setting, or knows what a trial start can't show or can't advise.

import { trustEmptySnapshotLine } from '../../../runbooks/upgrade-ensemble.ts'
import { refusedError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { describeNewDataLossBug, isOlder, knowsCreate2InMulti, lastReleases } from '../../cluster/ensemble/releases.ts'
import { isZooFlagOn } from '../../formats/zookeeper/zoo-cfg.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { Risk } from '../../plan/risks.ts'

/** The risk of a release that is known to lose data. Users of packages can't always choose another. */
const knownBugRisk = 'known-bug'

/** ZooKeeper documents the step from each series to the next. */
const stops = [...lastReleases, '3.10.0']

const seriesOf = (version: string): string => version.slice(0, version.lastIndexOf('.'))
const placeOf = (zookeeperVersion: string): number => stops.map(seriesOf).indexOf(seriesOf(zookeeperVersion))

/** Confluent documents the step from 3.5 to 3.8. Before 3.4.6, a server can't follow 3.5's elections. */
const isDocumented = (oldVersion: string, newVersion: string): boolean =>
  seriesOf(oldVersion) === seriesOf(newVersion) ||
  (!isOlder(oldVersion, '3.4.6') && placeOf(oldVersion) >= 0 && placeOf(newVersion) === placeOf(oldVersion) + 1) ||
  (oldVersion === '3.5.10' && seriesOf(newVersion) === '3.8')

/** @throws DcosctlError REFUSED for a downgrade */
export function checkVersionStep(from: string, to: string): readonly Risk[] {
  if (isOlder(to, from))
    throw refusedError(
      `${to} is older than ${from}.`,
      suggest`to undo an upgrade from an archive:  dcosctl run rollback`,
    )
  const dataLossBugText = describeNewDataLossBug(from, to)
  const bugRisks = dataLossBugText
    ? [{ name: knownBugRisk, extent: [to], description: `ZooKeeper ${dataLossBugText}.` }]
    : []
  if (isDocumented(from, to)) return bugRisks
  const viaVersions: string[] = []
  for (let nextStopVersion: string | undefined = from; nextStopVersion && !isDocumented(nextStopVersion, to);) {
    const stopVersion: string = nextStopVersion
    nextStopVersion = stops.findLast(
      candidate => isOlder(stopVersion, candidate) && isOlder(candidate, to) && isDocumented(stopVersion, candidate),
    )
    if (nextStopVersion) viaVersions.push(nextStopVersion)
  }
  const suggestions = omitFalse(viaVersions.length > 0 && `upgrade to ${viaVersions.join(', then to ')} first`)
  return [
    ...bugRisks,
    {
      name: 'undocumented-path',
      extent: [`${from} to ${to}`],
      description: `${from} to ${to} is not a documented upgrade.`,
      ways: suggestions,
    },
  ]
}

/** What decides which settings a running server needs for another version. */
export interface ServerFacts {
  readonly version: string
  /** Returns a setting of zoo.cfg, or else its system property. */
  getSetting(settingName: string): string | undefined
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
  /** What only the operator can change. */
  readonly problems: readonly string[]
  /** Problems with the scripts and files of Apache's archive. An install command may bring others. */
  readonly archiveProblems: readonly string[]
  readonly notes: readonly string[]
  readonly needsLogback: boolean
}

/** What 3.4 answers by default. From 3.5.3 on, only `srvr` is. */
const wordsOf34 = 'conf,cons,crst,dump,envi,gtmk,isro,mntr,ruok,srst,srvr,stat,stmk,wchs'

export function findVersionStepNeeds(serverFacts: ServerFacts, to: string): VersionStepNeeds {
  const { getSetting, foldersWithoutLogback } = serverFacts
  const crosses = (milestone: string) => isOlder(serverFacts.version, milestone) && !isOlder(to, milestone)
  const isUnset = (settingName: string) => getSetting(settingName) === undefined
  const isOn = (settingName: string) => isZooFlagOn(getSetting(settingName))

  const isAdminPortTaken = !isOlder(to, '3.5.0') && serverFacts.portsOfOtherPrograms.includes(8080)
  const isAdminServerUnset = isUnset('admin.enableServer') && isUnset('admin.serverPort')
  const losesDigestMd5 = serverFacts.mayUseDigestMd5 && ['3.8.5', '3.9.4', '3.9.6'].some(crosses)
  const losesHostnameCheck = isOn('sslQuorum') && crosses('3.9.0')

  const settingRules: readonly (readonly [isNeeded: boolean, line: string, why: string])[] = [
    [
      // An abandoned run may have set it, and then this one removes it.
      crosses('3.5.0') && (!serverFacts.hasSnapshot || isOn('snapshot.trust.empty')),
      trustEmptySnapshotLine,
      `${to} does not start from logs without a snapshot; it is removed once there is one`,
    ],
    [
      crosses('3.5.3') && isUnset('4lw.commands.whitelist'),
      `4lw.commands.whitelist=${wordsOf34}`,
      `${to} would no longer answer your monitoring`,
    ],
    [
      isAdminServerUnset && (crosses('3.5.0') || isAdminPortTaken),
      'admin.enableServer=false',
      isAdminPortTaken ? 'another program has port 8080' : `${to} would open an HTTP server on port 8080`,
    ],
    [
      isUnset('fips-mode') && !isOlder(to, '3.9.0') && (losesDigestMd5 || losesHostnameCheck),
      'fips-mode=false',
      losesDigestMd5 ? `${to} would end logins with DIGEST-MD5` : `${to} would not check the others' host names`,
    ],
  ]
  const neededSettingRules = settingRules.filter(([isNeeded]) => isNeeded)
  const { hasOwnSettings = true } = serverFacts
  return {
    settingLines: hasOwnSettings ? neededSettingRules.map(([, settingLine]) => settingLine) : [],
    problems: omitFalse(
      losesDigestMd5 && isOn('fips-mode') && `with fips-mode=true, ${to} does not use DIGEST-MD5; set it to false`,
      crosses('3.6.0') && isOn('multiAddress.enabled') && 'multiAddress.enabled splits the ensemble; set it afterwards',
    ),
    archiveProblems: omitFalse(
      crosses('3.8.0') &&
        foldersWithoutLogback !== undefined &&
        `${to} would find no logback.xml, and log every request; ${
          foldersWithoutLogback[0] === undefined
            ? 'add the folder of zoo.cfg to its class path, and restart it'
            : `put one into ${foldersWithoutLogback[0]}`
        }`,
    ),
    notes: omitFalse(
      ...neededSettingRules.map(([, settingLine, reason]) =>
        hasOwnSettings
          ? `${settingLine.split('=')[0]} is set, because ${reason}.`
          : `Give the new container ${settingLine}, because ${reason.replace(/;.*/, '')}.`,
      ),
      crosses('3.5.0') &&
        !serverFacts.hasHeapLimit &&
        `The zkServer.sh of ${to} limits the heap to 1000 MB. For more, set ZK_SERVER_HEAP in zookeeper-env.sh first.`,
      crosses('3.8.0') && `${to} reads logback.xml, and ignores log4j.properties.`,
      (crosses('3.8.6') || crosses('3.9.5')) &&
        !isUnset('secureClientPort') &&
        `Java clients with the library of ${to} don't look up a server in reverse DNS: its certificate must have the name that they use.`,
      crosses('3.10.0') &&
        isOn('sslQuorum') &&
        `${to} does not look up the other members in reverse DNS: their certificates must have the names in zoo.cfg.`,
    ),
    needsLogback: crosses('3.8.0'),
  }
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
