// Says what an upgrade from an archive does with the jars that the operator has added to `lib`.

import { omitFalse } from '../../plan/builders.ts'
import { changeNote, type Note } from '../../plan/notes.ts'

/** The name without its version. `hasArtifactOf` in scripts/program-names.sh has the same rule for the switch. */
const getArtifact = (jarName: string): string => jarName.replace(/-\d.*$|\.jar$/, '')

export function describeOwnJars(ownJars: readonly string[], archiveJars: readonly string[]): readonly Note[] {
  const archiveArtifacts = new Set(archiveJars.map(getArtifact))
  const replacedJars = ownJars.filter(jarName => archiveArtifacts.has(getArtifact(jarName)))
  const keptJars = ownJars.filter(jarName => !replacedJars.includes(jarName))

  return omitFalse<Note>(
    keptJars.length > 0 && `Your jars are kept: ${keptJars.join(', ')}.`,
    replacedJars.length > 0 &&
      changeNote(
        `The archive has its own version of these jars, so they stay with the old programs: ${replacedJars.join(', ')}.`,
      ),
  )
}
