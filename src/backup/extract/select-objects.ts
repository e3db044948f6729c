// Finds the objects of a backup that the operator's words mean, and the path that each gets in a folder.
import { basename, dirname } from 'node:path/posix'
import { usageError } from '../../base/errors.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import { type BackupObject, getPlainObjectName, type Manifest } from '../../store/manifest.ts'

const archiveSuffix = /\.tar(\.gz)?$/

export const isArchive = (object: BackupObject): boolean => archiveSuffix.test(getPlainObjectName(object))

/** Returns the name without any suffix, such as `nodes/m1`. A node's name may contain dots. */
const getShortName = (object: BackupObject): string =>
  getPlainObjectName(object).replace(/\.(tar\.gz|tar|jsonl?|sql|yaml)$/, '')

/** Returns the folder that an archive is unpacked into. The installer of DC/OS wants `genconf` in its own folder. */
export function getUnpackedName(object: BackupObject): string {
  const name = getPlainObjectName(object).replace(archiveSuffix, '')
  return name === 'bootstrap/genconf' || name === 'etcd/etcd' ? basename(name) : name
}

function listNamesOf(object: BackupObject): readonly string[] {
  const [plain, short] = [getPlainObjectName(object), getShortName(object)]
  return [object.name, plain, short, basename(plain), basename(short), dirname(plain), object.content.kind]
}

/**
 * Returns the objects that have one of these names, kinds or folders, or all if no name is given.
 * @throws DcosctlError USAGE for a name that matches none
 */
export function selectObjects({ backup, objects }: Manifest, names: readonly string[]): readonly BackupObject[] {
  const matches = (object: BackupObject, name: string) => listNamesOf(object).includes(name.replace(/\/$/, ''))
  const unknown = names.filter(name => !objects.some(object => matches(object, name)))
  if (unknown.length > 0)
    throw usageError(
      [
        `${backup} contains no ${unknown.join(' and no ')}.`,
        ...wrapReportLine(`It contains ${objects.map(getShortName).join(', ')}.`),
      ],
      `see what it lacks, and why:  dcosctl backup show ${backup}`,
    )
  return objects.filter(object => names.length === 0 || names.some(name => matches(object, name)))
}
