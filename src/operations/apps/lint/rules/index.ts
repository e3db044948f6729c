// Lists all rules of `apps lint`, in the order of its help.

import type { LintRule, LintRuleInfo } from '../rule.ts'
import { noAgentFitsRule } from './agents.ts'
import {
  deploymentStopsAllInstancesRule,
  groupByWithoutNumberRule,
  noSpareAgentForDeploymentRule,
  singleInstanceRule,
} from './deployment.ts'
import { deprecatedUrisFieldRule, relativeIdRule } from './fields.ts'
import { healthCheckKillsTooSoonRule, noHealthCheckRule, uselessHealthCheckRule } from './health.ts'
import { hostFolderLeftBehindRule, hostFolderSharedRule } from './host-folders.ts'
import {
  imageLatestRule,
  imageWithoutTagRule,
  needlessDockerContainerizerRule,
  publicRegistryImageRule,
} from './images.ts'
import { marathonValidationRules } from './marathon.ts'
import { tooLittleMemoryRule } from './memory.ts'
import {
  credentialsInUrlRule,
  httpsDownloadWithoutChecksumRule,
  plainDownloadWithoutChecksumRule,
  secretInCommandRule,
  secretInEnvironmentRule,
  singleHostDownloadRule,
} from './secrets.ts'

/** Rules about risks in definitions that Marathon would accept. */
export const riskLintRules: readonly LintRule[] = [
  noAgentFitsRule,
  noSpareAgentForDeploymentRule,
  groupByWithoutNumberRule,
  deploymentStopsAllInstancesRule,
  singleInstanceRule,
  hostFolderLeftBehindRule,
  hostFolderSharedRule,
  noHealthCheckRule,
  uselessHealthCheckRule,
  healthCheckKillsTooSoonRule,
  tooLittleMemoryRule,
  imageWithoutTagRule,
  imageLatestRule,
  publicRegistryImageRule,
  needlessDockerContainerizerRule,
  secretInEnvironmentRule,
  secretInCommandRule,
  credentialsInUrlRule,
  plainDownloadWithoutChecksumRule,
  httpsDownloadWithoutChecksumRule,
  singleHostDownloadRule,
  relativeIdRule,
  deprecatedUrisFieldRule,
]

export const validationAndRiskLintRules: readonly LintRuleInfo[] = [
  ...Object.values(marathonValidationRules),
  ...riskLintRules,
]

/** The rule that `apps lint` reports for a file that it can't parse. */
export const unparsableFileRule = {
  id: 'broken-file',
  severity: 'error',
  why: "A file that is neither JSON nor YAML can't be deployed, and nothing in it was checked.",
} as const satisfies LintRuleInfo

export const emptyFileRule = {
  id: 'empty-file',
  severity: 'warning',
  why: 'A template step that fails often leaves an empty file. Its app is not deployed, and `apps apply --prune` refuses to run.',
} as const satisfies LintRuleInfo

export const notStrictJsonRule = {
  id: 'not-strict-json',
  severity: 'note',
  why: 'JSON allows no comments, and no comma before a closing bracket. dcosctl reads such a file, but other tools may refuse it.',
} as const satisfies LintRuleInfo

export const allLintRules: readonly LintRuleInfo[] = [
  unparsableFileRule,
  emptyFileRule,
  notStrictJsonRule,
  ...validationAndRiskLintRules,
]
