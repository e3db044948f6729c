// The code of each check, by name. A missing one is a compile error.

import { getExportsById } from '../base/exports-by-id.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import type { GateCheckerMap } from '../engine/ports.ts'
import type { Check } from '../plan/checks.ts'
import * as code from './gate-files.ts'

export const gateChecks: GateCheckerMap<Check, ClusterContext> = getExportsById(code, 'Check')
