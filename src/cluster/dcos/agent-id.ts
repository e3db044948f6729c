// Reads the id of an agent from its disk.

import { readScript } from '../../base/shell/script.ts'

export const agentIdScript = readScript(import.meta, 'scripts/agent-id.sh')
