// The cluster, as every promised answer names it.

import type { Plan } from './types.ts'

export const toClusterJson = ({ name, id }: Plan['cluster']) => ({ name, id })
