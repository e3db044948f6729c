// Actions that the release notes of DC/OS 1.11 to 2.2 require from operators, by version.
import { compareNamesNaturally } from '../src/plan/facts/ranks.ts'

/** The releases that a note applies to: from `first` up to, but not including, `before`. */
type ReleaseRange = readonly [first: string, before?: string]

const notes: readonly { readonly releases: readonly ReleaseRange[]; readonly text: string }[] = [
  {
    releases: [['1.11.0']],
    text: 'If config.yaml lacks fault_domain_enabled or enable_ipv6, add them and generate the upgrade script again.',
  },
  {
    releases: [['1.11.0', '1.12.0']],
    text: "DNS can fail for a moment on each node: wait before you look for another reason, and don't restart services.",
  },
  {
    releases: [['1.11.0', '1.12.0']],
    text: "On DC/OS Enterprise, don't deploy apps that need secrets until the upgrade is finished: the secret store is down.",
  },
  {
    releases: [['1.12.0']],
    text: 'On DC/OS Enterprise, change the security mode from disabled to permissive before the upgrade: 1.12 has no disabled mode.',
  },
  { releases: [['1.12.1']], text: 'If you use the DC/OS Storage Service, upgrade it before DC/OS.' },
  {
    releases: [['1.12.1']],
    text: 'If you use Marathon plugins of your own, try them with the new Marathon first: they may need a rebuild.',
  },
  {
    releases: [['1.13.0']],
    text: 'On open DC/OS, log in again after the upgrade: earlier logins are no longer valid.',
  },
  {
    releases: [['1.13.0']],
    text: 'Rename apps whose ids end in restart, tasks or versions before the upgrade. To find them: dcosctl apps lint --live',
  },
  {
    releases: [['2.0.0', '2.0.2']],
    text: 'Make sure that the processors of all agents have SSE4.2: Admin Router needs it there.',
  },
  {
    releases: [['2.1.0']],
    text: 'Correct apps that accept resources of a wrong role before the upgrade. To find them: dcosctl apps lint --live',
  },
  { releases: [['2.1.0']], text: 'Open the ports 2379 and 2380 between the masters: etcd is new.' },
  {
    releases: [
      ['1.13.0', '1.13.10'],
      ['2.0.0', '2.0.5'],
      ['2.1.0', '2.1.1'],
    ],
    text: 'If Metronome jobs are missing after the upgrade, restore them: dcosctl restore latest --only metronome',
  },
  {
    releases: [
      ['1.13.0', '1.13.10'],
      ['2.0.0', '2.0.6'],
      ['2.1.0', '2.1.1'],
    ],
    text: "If tasks don't start on an upgraded agent, check the permissions of the Telegraf folder there.",
  },
]

/** Returns the release notes that apply to an upgrade from version `from` to version `to`. */
export const getReleaseNotesForUpgrade = (from: string, to: string): readonly string[] =>
  notes
    .filter(({ releases }) =>
      releases.some(
        ([first, before]) => isOlder(from, first) && !isOlder(to, first) && (!before || isOlder(to, before)),
      ),
    )
    .map(({ text }) => text)

const isOlder = (version: string, than: string): boolean => compareNamesNaturally(version, than) < 0
