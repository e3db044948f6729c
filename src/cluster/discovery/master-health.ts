// Reads a master's metrics.
import { masterHealth } from '../../clients/mesos/master.ts'
import { sharedAnswer } from './shared-answer.ts'

/** Callers share one answer, because Mesos serves `/metrics/snapshot` only twice a second (libprocess, metrics.cpp). */
export const healthOf = sharedAnswer(masterHealth, 500)
