// The order of the extended suite. A long file that starts last would keep one job busy while the others have ended.

/** The longest first. `npm run test:extended -- --status` shows today's durations. */
export const longestFiles: readonly string[] = [
  'test/e2e/ensemble/ensemble-membership.test.ts',
  'test/e2e/ensemble/ensemble-membership-trouble.test.ts',
  'test/e2e/compat/released.test.ts',
  'test/e2e/upgrade/next-start.test.ts',
  'test/e2e/recover/recover-cases.test.ts',
  'test/e2e/diagnosis/on-call-upgrades.test.ts',
  'test/e2e/ensemble/ensemble-versions.test.ts',
  'test/e2e/ensemble/ensemble-trouble.test.ts',
  'test/e2e/ensemble/ensemble-upgrade-trouble.test.ts',
  'test/e2e/diagnosis/diagnosis.test.ts',
  'test/e2e/diagnosis/on-call.test.ts',
  'test/e2e/ensemble/diverged-members.test.ts',
  'test/e2e/ensemble/ensemble-settings.test.ts',
  'test/e2e/nodes/reinstall.test.ts',
]

/** The other files follow in the order that they have. */
export const sortLongestFirst = (files: readonly string[]): readonly string[] => [
  ...longestFiles.filter(file => files.includes(file)),
  ...files.filter(file => !longestFiles.includes(file)),
]
