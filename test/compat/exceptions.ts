// Where a program that was written against a release has to change, and why. The changelog names each.

interface Exception {
  readonly releases: readonly string[]
  /** The command, and the place in its JSON. */
  readonly what: string
  /** Finds its line in the changelog. */
  readonly word: string
  readonly reason: string
}

export const exceptions: readonly Exception[] = [
  {
    releases: ['1bc8f62'],
    what: 'unsigned backups',
    word: 'signed',
    reason:
      'Its backups have no signature, so whoever can write to the store could have replaced them. They fail until `backup sign --all`.',
  },
  {
    releases: ['1bc8f62'],
    what: 'error .error.code',
    word: 'UNWELL',
    reason:
      'One field was released with two sets of values. The later ones stay; the first stand beside them as `was`.',
  },
  {
    releases: ['1bc8f62'],
    what: 'status .masters[].mesos.value',
    word: '`leading`',
    reason: 'Released as `leading` and as `leader`. The later one stays; the first stands beside it as `was`.',
  },
  {
    releases: ['1bc8f62'],
    what: 'upgrade-plan .stages[].parts[].check.wanted',
    word: 'all-known',
    reason:
      'Released as a list of agents and as `all-known`, which also finds agents that Mesos has given up. The later one stays.',
  },
  {
    releases: ['f30737d7'],
    what: 'status .backup.value.passedOver',
    word: 'passedOverCount',
    reason: 'Released as a number and as a list. The list stays; the number is `passedOverCount`.',
  },
  {
    releases: ['1bc8f62'],
    what: 'status .backup.value: null',
    word: '`.backup.value`',
    reason: 'Without a backup it was released as null and as an object. The object stays, and has no `backup` then.',
  },
  {
    releases: ['1bc8f62', 'f30737d7', 'b3218cff'],
    what: 'commands that take a backup, with an invalid recipient',
    word: 'mistyped age recipient',
    reason: 'They planned and began a backup that could only fail. Other commands only warn.',
  },
  {
    releases: ['1bc8f62', 'f30737d7', 'b3218cff'],
    what: 'the exit code of incomplete backups',
    word: 'exits with 3',
    reason: 'With exit 0, nobody learned that a part was missing until it was needed.',
  },
  {
    releases: ['b3218cff'],
    what: 'the findings of apps lint',
    word: '`apps lint`',
    reason: 'It passed most definitions that Marathon refuses, so they failed only when they were deployed.',
  },
  {
    releases: ['1bc8f62', 'f30737d7', 'b3218cff'],
    what: 'plan files called prepare or finish',
    word: '`./prepare`',
    reason: '`upgrade prepare` and `upgrade finish` are commands now.',
  },
]

/** `found` begins with the command and the place. */
export const isException = (release: string, found: string): boolean =>
  exceptions.some(
    ({ releases, what }) => releases.includes(release) && `${found.replace(/:.*/, '')} `.startsWith(`${what} `),
  )
