// What each step from one version of ZooKeeper to another needs, from its release notes and its source. Pure.
import { trustEmptySnapshotLine } from '../../../runbooks/upgrade-ensemble.ts'
import { refusedError } from '../../base/errors.ts'
import { shellQuote } from '../../base/text/shell-quote.ts'
import { describeKnownDataLossBug, isOlder } from '../../cluster/ensemble/releases.ts'
import { prefixWithAbandonHint } from '../../plan/abandon-advice.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { AcceptedRisk } from '../../plan/types.ts'
import type { RiskAcceptanceChecker } from '../upgrade/risks.ts'

/** The last release of each series, or the newest known. ZooKeeper documents the step from each series to the next. */
const stops = ['3.4.14', '3.5.10', '3.6.4', '3.7.2', '3.8.6', '3.9.5']

const seriesOf = (version: string): string => version.slice(0, version.lastIndexOf('.'))
const placeOf = (version: string): number => stops.map(seriesOf).indexOf(seriesOf(version))

/** Confluent documents the step from 3.5 to 3.8. */
const isDocumented = (from: string, to: string): boolean =>
  seriesOf(from) === seriesOf(to) ||
  (placeOf(from) >= 0 && placeOf(to) === placeOf(from) + 1) ||
  (from === '3.5.10' && seriesOf(to) === '3.8')

/** @throws DcosctlError REFUSED for a downgrade, a release that loses data, and a skip that was not accepted */
export function checkVersionStep(from: string, to: string, accept: RiskAcceptanceChecker): readonly AcceptedRisk[] {
  if (isOlder(to, from))
    throw refusedError(`${to} is older than ${from}.`, 'to undo an upgrade from an archive:  dcosctl run rollback')
  const bug = describeKnownDataLossBug(to)
  if (bug) throw refusedError(`ZooKeeper ${bug}.`)
  if (isDocumented(from, to)) return []
  const between: string[] = []
  for (let at: string | undefined = from; at && !isDocumented(at, to); ) {
    const here: string = at
    at = stops.findLast(stop => isOlder(here, stop) && isOlder(stop, to) && isDocumented(here, stop))
    if (at) between.push(at)
  }
  const instead = omitFalse(between.length > 0 && `upgrade to ${between.join(', then to ')} first`)
  return [accept('undocumented-path', `${from} to ${to} is not a documented upgrade.`, ...instead)]
}

/** What decides whether a running server will start with another version. */
export interface ServerFacts {
  readonly version: string
  /** Returns a setting of zoo.cfg, or else its system property. */
  getSetting(name: string): string | undefined
  /** Undefined if Java did not say. */
  readonly javaMajor: number | undefined
  readonly portsOfOthers: readonly number[]
  readonly hasSnapshot: boolean
  /** Also true if its JAAS file can't be read. */
  readonly mayUseDigestMd5: boolean
  readonly hasHeapLimit: boolean
  /** Set if `zkServer.sh start` runs it without ZOO_LOG_DIR, and its user can't write to the default of 3.5. */
  readonly unwritableLogs?: { readonly folder: string; readonly user: string } | undefined
  /** The folders of its class path, if logback would find no settings there, not even those beside zoo.cfg. */
  readonly foldersWithoutLogback?: readonly string[] | undefined
}

export interface VersionStepNeeds {
  /** Lines to add to zoo.cfg. None overrides what the operator has set. */
  readonly lines: readonly string[]
  /** What only the operator can change. */
  readonly problems: readonly string[]
  /** Problems with the scripts and files of Apache's archive. An install command may bring others. */
  readonly archiveProblems: readonly string[]
  /** What to do if a resume can't see the repair. */
  readonly remedy: string | undefined
  readonly notes: readonly string[]
  readonly needsLogback: boolean
}

/** What 3.4 answers by default. From 3.5.3 on, only `srvr` is. */
const wordsOf34 = 'conf,cons,crst,dump,envi,gtmk,isro,mntr,ruok,srst,srvr,stat,stmk,wchs'

export function findVersionStepNeeds(facts: ServerFacts, to: string): VersionStepNeeds {
  const { getSetting, javaMajor, unwritableLogs, foldersWithoutLogback } = facts
  const reaches = (version: string) => isOlder(facts.version, version) && !isOlder(to, version)
  const isUnset = (name: string) => getSetting(name) === undefined
  const isOn = (name: string) => getSetting(name)?.toLowerCase() === 'true'

  const neededJava = isOlder(to, '3.5.0') ? 6 : isOlder(to, '3.10.0') ? 8 : 17
  const adminPort = Number(getSetting('admin.serverPort') ?? 8080)
  const isAdminPortTaken =
    !isOlder(to, '3.5.0') && getSetting('admin.enableServer') !== 'false' && facts.portsOfOthers.includes(adminPort)
  const isAdminUnset = isUnset('admin.enableServer') && isUnset('admin.serverPort')
  const losesDigestMd5 = facts.mayUseDigestMd5 && (reaches('3.9.4') || reaches('3.8.5'))
  const losesHostCheck = isOn('sslQuorum') && reaches('3.9.0')

  const settings: readonly (readonly [isNeeded: boolean, line: string, why: string])[] = [
    [
      // An abandoned run may have set it, and then this one removes it.
      reaches('3.5.0') && (!facts.hasSnapshot || isOn('snapshot.trust.empty')),
      trustEmptySnapshotLine,
      `${to} does not start from logs without a snapshot; it is removed once there is one`,
    ],
    [
      reaches('3.5.3') && isUnset('4lw.commands.whitelist'),
      `4lw.commands.whitelist=${wordsOf34}`,
      `${to} would no longer answer your monitoring`,
    ],
    [
      isAdminUnset && (reaches('3.5.0') || isAdminPortTaken),
      'admin.enableServer=false',
      isAdminPortTaken ? 'another program has port 8080' : `${to} would open an HTTP server on port 8080`,
    ],
    [
      isUnset('fips-mode') && !isOlder(to, '3.9.0') && (losesDigestMd5 || losesHostCheck),
      'fips-mode=false',
      losesDigestMd5
        ? `${to} would not log in to the others with DIGEST-MD5`
        : `${to} would not check the others' host names`,
    ],
  ]
  const needed = settings.filter(([isNeeded]) => isNeeded)
  return {
    lines: needed.map(([, line]) => line),
    problems: omitFalse(
      javaMajor === undefined && `its Java does not tell its version, and ${to} needs ${neededJava}`,
      javaMajor !== undefined && javaMajor < neededJava && `it has Java ${javaMajor}, and ${to} needs ${neededJava}`,
      isAdminPortTaken && !isAdminUnset && `another program has port ${adminPort}; change admin.serverPort`,
      losesDigestMd5 && isOn('fips-mode') && `with fips-mode=true, ${to} does not use DIGEST-MD5; set it to false`,
      reaches('3.6.0') && isOn('multiAddress.enabled') && 'multiAddress.enabled splits the ensemble; set it afterwards',
    ),
    archiveProblems: omitFalse(
      reaches('3.5.0') &&
        unwritableLogs !== undefined &&
        `${to} does not start unless it can write to its logs folder; run there: install -d -o ${shellQuote(unwritableLogs.user)} ${shellQuote(unwritableLogs.folder)}`,
      reaches('3.8.0') &&
        foldersWithoutLogback !== undefined &&
        `${to} would find no logback.xml, and log every request; ${
          foldersWithoutLogback[0] === undefined
            ? 'add the folder of zoo.cfg to its class path, and restart it'
            : `put one into ${foldersWithoutLogback[0]}`
        }`,
    ),
    // The Java is that of the running process, whose files an update may have removed.
    remedy:
      (javaMajor ?? 0) < neededJava
        ? prefixWithAbandonHint(
            `install Java ${neededJava} or later, restart with it, and upgrade again:  dcosctl node restart --members --reason 'new Java'`,
          )
        : undefined,
    notes: omitFalse(
      ...needed.map(([, line, why]) => `${line.split('=')[0]} is set, because ${why}.`),
      reaches('3.5.0') &&
        !facts.hasHeapLimit &&
        `The zkServer.sh of ${to} limits the heap to 1000 MB. For more, set ZK_SERVER_HEAP in zookeeper-env.sh first.`,
      reaches('3.8.0') && `${to} reads logback.xml, and ignores log4j.properties.`,
      (reaches('3.8.6') || reaches('3.9.5')) &&
        !isUnset('secureClientPort') &&
        `${to} does not look up the names of TLS clients in reverse DNS: their certificates must name them.`,
    ),
    needsLogback: reaches('3.8.0'),
  }
}

/** Says until when `from` can read what `to` has written. */
export function describeRollbackLimit(from: string, to: string): string {
  if (isOlder(from, '3.5.0') && !isOlder(to, '3.5.0'))
    return `until a client uses what ${from} can't replay: containers, TTL znodes, reconfig, or a create that returns a stat. That can happen as soon as ${to} leads`
  return isOlder(from, '3.6.0') && !isOlder(to, '3.6.0')
    ? 'until you turn on snapshot.compression.method'
    : 'as long as you keep the old programs'
}
