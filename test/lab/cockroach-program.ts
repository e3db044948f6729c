// The real CockroachDB, from conda-forge. Debian has none.
import { type CondaProgram, condaMissing } from '../utils/conda.ts'
import { etcdMissing } from './etcd-programs.ts'

/** The only release there. DC/OS 2.2 has 19.1.11. */
export const cockroachProgram: CondaProgram = { name: 'CockroachDB', packages: ['go-cockroach=19.2.7'] }

/** The reason for `unless`; undefined where a lab can have `databases`. */
export const databasesMissing = (): string | undefined => etcdMissing() ?? condaMissing(cockroachProgram)
