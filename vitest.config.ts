// Two projects. `unit` needs little but Node, `lab` needs root (test/lab/README.md).
// A unit test file is tagged `slow` if it takes more than a second, and `heavy` instead if it takes more than six.
// CI leaves out the tests tagged `extended` or `endurance`.
import { join } from 'node:path'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { hangLimitMs } from './test/utils/hang-limit.ts'

// For the workers, and all that they start with their environment. It halves the start of a program in TypeScript.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, 'node_modules/.cache/compiled')

/** A fresh clone has no durations, so vitest starts the largest files first. These are small, and take minutes. */
const longFiles =
  /\/(released|simulation|whole-restore|member-files|lost-files|trial-data|guarantees|ensemble-next-start|smoke|recover|store-other-servers)\.test\.ts$/

class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => (longFiles.test(moduleId) ? 0 : 1)
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b))
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongFilesFirst },
    coverage: {
      include: ['{src,commands,runbooks}/**/*.ts'],
      reporter: ['text-summary', 'html'],
      reportOnFailure: true,
    },
    tags: [
      { name: 'slow', description: 'Starts servers or other processes, or tries very many cases.' },
      { name: 'heavy', description: 'Too slow for `bin/test`. Run by `bin/test --all` and by CI.' },
      { name: 'extended', description: 'Needs a lab of its own, or tries every case. Run by `npm run test:extended`.' },
      { name: 'alone', description: 'The extended suite runs no other file beside it.' },
      { name: 'endurance', description: 'Meant to take hours. Run by `npm run test:endurance`.' },
      { name: 'rounds', description: 'Also run by `npm run test:endurance`, with more rounds and all combinations.' },
      { name: 'long', description: 'One test may take an hour.', timeout: 3_600_000 },
    ],
    projects: [
      {
        test: {
          name: 'unit',
          include: ['test/**/*.test.ts'],
          exclude: ['test/lab/**', 'test/e2e/**', 'test/security/nodes.test.ts'],
          setupFiles: ['test/utils/fresh-start.ts', 'test/utils/suggestions-as-text.ts'],
          // They catch what hangs, also where the machine has much else to do.
          testTimeout: 5 * hangLimitMs,
          hookTimeout: 5 * hangLimitMs,
          expect: { poll: { timeout: hangLimitMs } },
          maxWorkers: '100%',
        },
      },
      {
        test: {
          name: 'lab',
          include: ['test/lab/**/*.test.ts', 'test/e2e/**/*.test.ts', 'test/security/nodes.test.ts'],
          setupFiles: ['test/utils/suggestions-as-text.ts', 'test/lab/journals-on-failure.ts'],
          globalSetup: 'test/e2e/helpers/build-dcosctl.ts',
          // Each command and each wait has a limit of its own, which grows with the load (test/lab/deadline.ts).
          testTimeout: 10 * hangLimitMs,
          hookTimeout: 10 * hangLimitMs,
          maxWorkers: 3,
          // Vitest refuses to run projects with different numbers of workers side by side.
          sequence: { groupOrder: 1 },
        },
      },
    ],
  },
})
