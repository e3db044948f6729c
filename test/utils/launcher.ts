import { join } from 'node:path'
import { repository } from '../lab/paths.ts'

/** dcosctl as a program: the sources, or the build that BUILT_DCOSCTL names, which starts in half the time. */
export const launcher = join(process.env.BUILT_DCOSCTL ?? repository, 'bin/dcosctl')
