// Lists all rules of `apps lint`, in the order of its help.

import type { Explained, Rule } from '../rule.ts'
import { noAgentFits } from './agents.ts'
import { deploymentCannotProceed, deploymentStopsEverything, singleInstance } from './deployment.ts'
import { oldField, relativeId } from './fields.ts'
import { impatientHealthCheck, noHealthCheck, uselessHealthCheck } from './health.ts'
import { dockerContainerizer, imageFromPublicRegistry, imageLatest, imageWithoutTag } from './images.ts'
import { marathonRules } from './marathon.ts'
import { tooLittleMemory } from './memory.ts'
import {
  credentialsInUrl,
  downloadCanChange,
  downloadFromOneMachine,
  downloadWithoutChecksum,
  secretInEnvironment,
} from './secrets.ts'

/** Rules about risks in definitions that Marathon would accept. */
export const riskRules: readonly Rule[] = [
  noAgentFits,
  deploymentCannotProceed,
  deploymentStopsEverything,
  singleInstance,
  noHealthCheck,
  uselessHealthCheck,
  impatientHealthCheck,
  tooLittleMemory,
  imageWithoutTag,
  imageLatest,
  imageFromPublicRegistry,
  dockerContainerizer,
  secretInEnvironment,
  credentialsInUrl,
  downloadWithoutChecksum,
  downloadCanChange,
  downloadFromOneMachine,
  relativeId,
  oldField,
]

export const rules: readonly Explained[] = [...Object.values(marathonRules), ...riskRules]

/** The rule that `apps lint` reports for a file that it can't parse. */
export const brokenFile = {
  id: 'broken-file',
  severity: 'error',
  why: "A file that is neither JSON nor YAML can't be deployed, and nothing in it was checked.",
} as const satisfies Explained

export const explained: readonly Explained[] = [brokenFile, ...rules]
