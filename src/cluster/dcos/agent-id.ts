// Reads the id of an agent from its disk.

import { mesosFolderShellFunction } from './mesos-folders.ts'

/** `latest` links to a folder named after the id (apache/mesos src/slave/paths.hpp). */
export const agentIdScript = `${mesosFolderShellFunction}
latest=$(readlink "$(mesosFolder agent)/meta/slaves/latest") && basename "$latest" || true`
