// Lists all rules of `apps lint`, in the order of its help.

import type { LintRule, LintRuleInfo } from '../rule.ts'
import { noAgentFitsRule } from './agents.ts'
import { deploymentCannotProceedRule, deploymentStopsEverythingRule, singleInstanceRule } from './deployment.ts'
import { deprecatedFieldRule, relativeIdRule } from './fields.ts'
import { impatientHealthCheckRule, noHealthCheckRule, uselessHealthCheckRule } from './health.ts'
import { dockerContainerizerRule, imageLatestRule, imageWithoutTagRule, publicRegistryImageRule } from './images.ts'
import { marathonValidationRules } from './marathon.ts'
import { tooLittleMemoryRule } from './memory.ts'
import {
  credentialsInUrlRule,
  downloadCanChangeRule,
  downloadWithoutChecksumRule,
  secretInEnvironmentRule,
  singleHostDownloadRule,
} from './secrets.ts'

/** Rules about risks in definitions that Marathon would accept. */
export const riskLintRules: readonly LintRule[] = [
  noAgentFitsRule,
  deploymentCannotProceedRule,
  deploymentStopsEverythingRule,
  singleInstanceRule,
  noHealthCheckRule,
  uselessHealthCheckRule,
  impatientHealthCheckRule,
  tooLittleMemoryRule,
  imageWithoutTagRule,
  imageLatestRule,
  publicRegistryImageRule,
  dockerContainerizerRule,
  secretInEnvironmentRule,
  credentialsInUrlRule,
  downloadWithoutChecksumRule,
  downloadCanChangeRule,
  singleHostDownloadRule,
  relativeIdRule,
  deprecatedFieldRule,
]

export const definitionLintRules: readonly LintRuleInfo[] = [
  ...Object.values(marathonValidationRules),
  ...riskLintRules,
]

/** The rule that `apps lint` reports for a file that it can't parse. */
export const brokenFileRule = {
  id: 'broken-file',
  severity: 'error',
  why: "A file that is neither JSON nor YAML can't be deployed, and nothing in it was checked.",
} as const satisfies LintRuleInfo

export const allLintRules: readonly LintRuleInfo[] = [brokenFileRule, ...definitionLintRules]
