// What is typed during a chaos run: all that only reads, and every backup that stops nothing. With the longest time that each may take.
import type { Rng } from './rng.ts'

/** A backup that is there, and files of it. */
export interface Had {
  readonly first: string
  readonly zookeeper: string
  readonly replicatedLog: string
}

export const linesFor = ({ first, zookeeper, replicatedLog }: Had): readonly string[] => [
  'status',
  'status',
  'check',
  'check',
  'check zookeeper-quorum',
  'check all-serving',
  'backup list',
  'backup show',
  `backup verify ${first}`,
  'backup verify --open',
  `backup diff ${first}`,
  `backup diff ${first} latest`,
  'run list',
  'upgrade --plan',
  'upgrade --plan',
  `restore ${first} --only zookeeper --plan`,
  `restore ${first} --only path:/marathon --plan`,
  `restore ${first} --only replicated-log --plan`,
  `restore ${first} --only marathon --plan`,
  `restore ${first} --only metronome --plan`,
  `inspect zookeeper ${zookeeper}`,
  `inspect replicated-log ${replicatedLog}`,
  'backup --plan',
  'backup --plan --way api',
  'backup',
  'backup',
  'backup --way api',
  'backup --unattended --skip-if-busy',
  'backup --unattended --wait-if-busy 20s',
]

/** One of them, every other time with `--json`. */
export function anyOf(lines: readonly string[], rng: Rng): readonly string[] {
  const args = rng.oneOf(lines).split(' ')
  return rng.below(2) === 0 ? args : [...args, '--json']
}
