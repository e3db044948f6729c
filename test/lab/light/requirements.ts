// What tests of the light lab need.
import { notInstalled } from '../../utils/needs.ts'
import { rootOf } from '../../utils/unpacked.ts'

const programs = [
  'sshd',
  '/usr/bin/java',
  '/usr/share/java/zookeeper.jar',
  `${rootOf('sudo')}/usr/bin/sudo`,
  'jq',
  'unzip',
]

/** The reason why they can't run here. */
export const lightLabUnavailable = (): string | undefined =>
  process.getuid?.() === 0 ? notInstalled(programs) : 'needs root'
