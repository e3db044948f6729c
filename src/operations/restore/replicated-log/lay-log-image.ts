// Stages replicated logs from a backup, or empty ones, next to the masters' current logs.

import { openSource } from '../../../backup/read/open-source.ts'
import { sayBytes } from '../../../base/text/bytes.ts'
import type { Does } from '../../../cluster/context/does.ts'
import type { World } from '../../../cluster/context/world.ts'
import { readArchive } from '../../../formats/replicated-log/archive.ts'
import { groupImage } from '../../../formats/replicated-log/group-image.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { once } from '../../../store/bytes.ts'
import { type ImageFile, layImage, lookAtImage } from '../swap/lay-image.ts'

const laying = ({ masters, source, room }: ActionOf<'lay-log-image'>) =>
  ({ what: 'replicated-log', masters, room, image: source?.sha256 ?? 'empty', epoch: undefined }) as const

export const layLogImage: Does<'lay-log-image'> = {
  look: (action, world, context) => lookAtImage(world, laying(action), context),

  async perform(action, world, context) {
    const { source, masters } = action
    const bytes = await layImage(world, laying(action), filesOf(action, world), context)
    if (!source) return `ready on ${masters.join(', ')}`
    return `${sayBytes(bytes)} on ${masters.join(', ')}`
  },
}

async function* filesOf({ source }: ActionOf<'lay-log-image'>, world: World): AsyncGenerator<ImageFile> {
  if (!source) return
  const { plain } = await openSource(world, source)
  const logs = await readArchive(plain())
  for (const [log, files] of logs) {
    for (const [name, bytes] of groupImage(log, files).files) yield { path: `${log}/${name}`, bytes: once(bytes) }
  }
}
