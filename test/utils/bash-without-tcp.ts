// A bash like that of CoreOS and Flatcar, which is built without /dev/tcp.
import { readFileSync } from 'node:fs'

/** Returns a copy of this bash in which the name is spelled differently, so that /dev/tcp is an ordinary path. */
export const bashWithoutTcp = (path = '/bin/bash'): Buffer =>
  Buffer.from(readFileSync(path, 'latin1').replaceAll('/dev/tcp/', '/dev/xxx/'), 'latin1')
