// What each step from one version of ZooKeeper to another needs, from its release notes and its source. Pure.
// A rule belongs here only if it writes a setting, or knows what a trial start can't show or can't advise.

import { trustEmptySnapshotLine } from '../../../runbooks/upgrade-ensemble.ts'
import { isOlder, knowsCreate2InMulti } from '../../cluster/ensemble/releases.ts'
import { isZooFlagOn, maxPurgeIntervalMs, parsePurgeInterval } from '../../formats/zookeeper/zoo-cfg.ts'
import { omitFalse } from '../../plan/builders.ts'

/** What decides which settings a running server needs for another version. */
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
  /** What only the operator can change. */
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

/** What 3.4 answers by default. From 3.5.3 on, only `srvr` is. */
const wordsOf34 = 'conf,cons,crst,dump,envi,gtmk,isro,mntr,ruok,srst,srvr,stat,stmk,wchs'

export function findVersionStepNeeds(serverFacts: ServerFacts, to: string): VersionStepNeeds {
  const { getSetting, foldersWithoutLogback } = serverFacts
  const crosses = (milestone: string) => isOlder(serverFacts.version, milestone) && !isOlder(to, milestone)
  const isUnset = (settingName: string) => getSetting(settingName) === undefined
  const isOn = (settingName: string) => isZooFlagOn(getSetting(settingName))

  const startsAdminServerByDefault = !isOlder(to, '3.5.0') && isOlder(to, '3.10.0')
  const isAdminPortTaken = serverFacts.portsOfOtherPrograms.includes(defaultAdminPort)
  const isAdminServerUnset = isUnset('admin.enableServer') && isUnset('admin.serverPort')
  const adminPort = Number(getSetting('admin.serverPort') ?? defaultAdminPort)
  // Up to 3.9, every value but `false` turns it on. From 3.10 on, only `true` does.
  const hasAdminServer =
    !isOlder(serverFacts.version, '3.5.0') &&
    getSetting('admin.enableServer') !== 'false' &&
    serverFacts.ownPorts.includes(adminPort)
  const losesAdminServer = crosses('3.10.0') && hasAdminServer && !isOn('admin.enableServer')
  const losesMetricsPort =
    crosses('3.10.0') &&
    getSetting('metricsProvider.className') === prometheusProvider &&
    isUnset('metricsProvider.httpPort')

  const losesDigestMd5 = serverFacts.mayUseDigestMd5 && ['3.8.5', '3.9.4', '3.9.6'].some(crosses)
  const losesHostnameCheck = isOn('sslQuorum') && crosses('3.9.0')
  const hostnameCheckChange = isOlder(to, '3.9.6')
    ? `${to} would not check the others' host names`
    : `${to} would check the others' host names by other rules`
  const isFipsModeOn = isUnset('fips-mode') ? !isOlder(serverFacts.version, '3.9.0') : isOn('fips-mode')
  const gainsHostnameCheck =
    isOn('sslQuorum') &&
    isFipsModeOn &&
    ['3.8.7', '3.9.6'].some(crosses) &&
    getSetting('ssl.quorum.hostnameVerification')?.toLowerCase() !== 'false'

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
      isAdminServerUnset && startsAdminServerByDefault && (crosses('3.5.0') || isAdminPortTaken),
      'admin.enableServer=false',
      isAdminPortTaken ? 'another program has port 8080' : `${to} would open an HTTP server on port 8080`,
    ],
    [
      losesAdminServer && isUnset('admin.enableServer'),
      'admin.enableServer=true',
      `${to} would close the AdminServer on port ${adminPort}`,
    ],
    [losesMetricsPort, 'metricsProvider.httpPort=7000', `${to} has no default for it, and would not start`],
    [
      isUnset('fips-mode') && !isOlder(to, '3.9.0') && (losesDigestMd5 || losesHostnameCheck),
      'fips-mode=false',
      losesDigestMd5 ? `${to} would end logins with DIGEST-MD5` : hostnameCheckChange,
    ],
  ]
  const neededSettingRules = settingRules.filter(([isNeeded]) => isNeeded)
  const { hasOwnSettings = true } = serverFacts
  return {
    settingLines: hasOwnSettings ? neededSettingRules.map(([, settingLine]) => settingLine) : [],
    problems: omitFalse(
      losesDigestMd5 && isOn('fips-mode') && `with fips-mode=true, ${to} does not use DIGEST-MD5; set it to false`,
      crosses('3.6.0') && isOn('multiAddress.enabled') && 'multiAddress.enabled splits the ensemble; set it afterwards',
      crosses('3.10.0') &&
        (parsePurgeInterval(getSetting('autopurge.purgeInterval') ?? '')?.ms ?? 0) > maxPurgeIntervalMs &&
        `${to} miscounts an autopurge.purgeInterval above 596 hours, and may never purge; lower it`,
      losesAdminServer &&
        !isUnset('admin.enableServer') &&
        `${to} would close the AdminServer on port ${adminPort}; set admin.enableServer to true or false`,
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
      gainsHostnameCheck &&
        `${to} checks the other members' host names in FIPS mode too: their certificates must have the names in zoo.cfg.`,
      crosses('3.10.0') &&
        `${to} deletes a container znode that has had no child for its first 5 minutes. To keep those, give Java -Dznode.container.maxNeverUsedIntervalMs=0.`,
      crosses('3.10.0') &&
        isOn('sslQuorum') &&
        `${to} does not look up the other members in reverse DNS: their certificates must have the names in zoo.cfg.`,
    ),
    needsLogback: crosses('3.8.0'),
    minJavaVersion: crosses('3.10.0') ? 17 : undefined,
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
