// The script that lists the replicas of a stopped broker. Operators get it printed, so it includes no library.
import { readScript } from '../../../../base/shell/script.ts'

export const kafkaReplicaScript = readScript(import.meta, 'scripts/list-replicas.sh')
