// Reads the id of an agent from its disk.

import { mesosWorkDirShellFunction } from './mesos-folders.ts'

/**
 * A script that prints the agent's Mesos id. The `latest` link in its work directory points to a folder named after the
 * id (apache/mesos src/slave/paths.hpp).
 */
export const agentIdScript = `${mesosWorkDirShellFunction}
latest=$(readlink "$(mesosFolder agent)/meta/slaves/latest") && basename "$latest" || true`
