// Where dcosctl or the simulated Marathon departs from the recordings, and why. One that no longer does fails its test.

/** Counted from 0. */
const steps = (name: string, ...places: readonly number[]) => places.map(at => `${name} #${at}`)

const errors = 'what 400, 404, 405, 409, 415 and 422 look like'
const neverHealthy = 'a health check without portIndex never succeeds, after POST'

/** By test, then by reason: the names of recordings. */
const exceptions = {
  diff: { 'Marathon ignores pods in a group, but `apps apply` deploys them': ['group with pods'] },
  lint: {
    'dcosctl reads these, and sends the apps in a way that Marathon accepts': [
      'a list of apps',
      'an app wrapped as GET gives it',
      'group without an id',
      'pod that is an app',
    ],
    'at most an id, like files of other programs: alone, the command fails with "There is no app"': [
      'an empty object',
      'not an object',
      'group with capitals',
      'neither cmd nor args',
      'pod without containers',
    ],
  },
  apply: {
    'no simulated agent has a GPU': ['gpus'],
    'no agent can have an empty attribute': ['constraint IS without a value'],
    'GROUP_BY without a number stops all launches': ['constraint on the zone and region', 'constraints of each kind'],
    'an id alone is not read as a group': ['group with nulls', 'group, empty'],
  },
  answers: { 'the simulation lists no group twice': ['group with a path of groups'] },
  details: {
    'Marathon complains about the last form that it tried, not the one that was meant': [
      'persistent volume without a size',
      'persistent volume with a size as text',
      'persistent volume of an unknown type',
      'pod with an empty shell',
    ],
    'Marathon names one mistake twice': [
      'external volume in docker with a size',
      'resource role with a blank',
      'single instance label',
      'id of the root',
      'pod with a broken constraint',
    ],
    'Marathon has a typing error in its message': ['pod with one endpoint name in two containers'],
    'the path counts all groups of Marathon': [
      'group, an app and a group of one name',
      'group with two apps of one external volume',
    ],
  },
  behaviour: {
    'the same status and message, with other details': [
      ...steps(errors, 0, 1, 2),
      ...steps('PUT of a group with pods in it: pods stay', 3, 4),
      ...steps('resident apps: what may not change', 6),
    ],
    'not simulated: restarts, killing a task, scaling a group, versions of groups, unknown paths': [
      ...steps('a locked app, and force', 3),
      ...steps(errors, 18, 22),
      ...steps('scaling', 8, 9, 10, 11),
      ...steps('versions of a group, and going back to one', 2, 3, 4),
    ],
    'not simulated: health, ports of tasks, offers, and tasks that fail': [
      ...steps(neverHealthy, 1),
      ...steps('PUT of what GET gives back', 1),
      ...steps('the queue, with reasons why nothing starts', 9, 10, 11, 12, 13, 14),
    ],
    'the simulation lists no group twice, and no version that never existed': [
      ...steps('groups named by a path appear twice', 1, 2),
      ...steps('versions, and going back to one', 11),
    ],
    'Marathon gives out service ports in the order of a hash table': steps(
      'order of a deployment: changed, new, scaled and missing apps with dependencies',
      4,
    ),
    'the answer depends on timing, or on requests that were not recorded': [
      ...steps('a locked app, and force', 10),
      ...steps(neverHealthy, 5),
      ...steps('a deployment stopped with rollback', 5),
      ...steps('steps of a real deployment beside those of dryRun', 1, 3),
    ],
  },
} satisfies Record<string, Record<string, readonly string[]>>

export const exceptionsOf = (test: keyof typeof exceptions): readonly string[] =>
  Object.values<readonly string[]>(exceptions[test]).flat().toSorted()
