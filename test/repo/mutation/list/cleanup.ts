// Guards of what `frameworks cleanup` deletes.
import type { Mutation } from '../mutation.ts'

const sharedRole = ['test/unit/operations/frameworks/shared-role.test.ts']

export const cleanupMutations: readonly Mutation[] = [
  {
    name: 'cleanup/only',
    rule: 'A step frees only the planned reservations of a shared role.',
    file: 'src/operations/frameworks/free-reserved-resources.ts',
    find: 'only?.includes(getReservationKey(reserved)) ?? true',
    replace: 'true',
    tests: sharedRole,
    testTitle: 'leaves a neighbour alone',
  },
  {
    name: 'cleanup/labelled',
    rule: "A volume that a label gives to another framework can't be named.",
    file: 'src/operations/frameworks/choose-reservations.ts',
    find: '({ owner = key }) => owner === key',
    replace: '() => true',
    tests: sharedRole,
    testTitle: 'leaves a neighbour alone',
  },
  {
    name: 'cleanup/doubt',
    rule: 'A cleanup is refused while it is unclear who made a reservation.',
    file: 'src/operations/frameworks/choose-reservations.ts',
    find: 'doubtful.length > 0 && volumeIds.length === 0',
    replace: 'false',
    tests: sharedRole,
    testTitle: 'none is its own',
  },
  {
    name: 'cleanup/group',
    rule: "The only known service of a group does not own the group's role.",
    file: 'src/operations/frameworks/reservation-owners.ts',
    find: '!isRoleOfGroup(role, onlyUser.key) &&',
    replace: '',
    tests: sharedRole,
    testTitle: 'only service that Mesos knows',
  },
  {
    name: 'cleanup/role-in-use',
    rule: 'A role that a framework uses is not freed by its name.',
    file: 'src/operations/frameworks/choose-reservations.ts',
    find: 'isUnusedRole && role === key && candidates.length === 0',
    replace: 'role === key',
    tests: sharedRole,
    testTitle: 'only reservations are left',
  },
  {
    name: 'cleanup/named-only',
    rule: 'Once volumes are named, no other one is inferred from its role.',
    file: 'src/operations/frameworks/choose-reservations.ts',
    find: 'volumeIds.length > 0 && (owner',
    replace: 'false && (owner',
    tests: sharedRole,
    testTitle: 'not shared is freed by',
  },
  {
    name: 'cleanup/sum',
    rule: "A reservation that Mesos adds to a neighbour's stays.",
    file: 'src/operations/frameworks/plan-cleanup.ts',
    find: '!isMixed(reservation)',
    replace: 'true',
    tests: sharedRole,
    testTitle: 'adds it to a neighbour',
  },
  {
    name: 'cleanup/new-user',
    rule: 'A whole role is not freed once another framework uses it.',
    file: 'src/operations/frameworks/discover-frameworks.ts',
    find: 'only ? [] : roles',
    replace: '[]',
    tests: ['test/unit/operations/frameworks/cleanup.test.ts'],
    testTitle: 'has taken since',
  },
]
