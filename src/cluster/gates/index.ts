// The checks of this folder, by name. Health checks use these without loading those of the operations.

import { getExportsById } from '../../base/exports-by-id.ts'
import type { GateCheckerMap } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import * as code from './files.ts'

const checks = getExportsById(code, 'Check')

export type ClusterCheck = Extract<Check, { type: keyof typeof checks }>

export const clusterGateChecks: GateCheckerMap<ClusterCheck, ClusterContext> = checks
