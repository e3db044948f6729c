// Finds out which optional components a master and the bootstrap host have.
import { OperationError } from '../../base/errors.ts'
import { componentNotInstalledReason } from '../../plan/facts/omissions.ts'
import { dcosUnits } from './units.ts'

/**
 * A script that reports whether a master has Metronome, and the data and backup programs of IAM and etcd. dcos/dcos
 * links units below /etc/systemd/system; cockroach and etcd come as packages.
 */
export const detectOptionalMasterComponentsScript = `
has() { if "$@" >/dev/null 2>&1; then echo "$name=yes"; else echo "$name=no"; fi; }
name=metronome has systemctl cat ${dcosUnits.metronome}.service
name=iam-program has test -x /opt/mesosphere/bin/iam-database-backup
name=iam-data has test -d /var/lib/dcos/cockroach
name=etcd-program has test -x /opt/mesosphere/bin/dcos-etcdctl
name=etcd-data has test -d /var/lib/dcos/etcd
`

export interface OptionalMasterComponents {
  readonly metronome: boolean
  /** True if the IAM database can be backed up, or else the reason why not. */
  readonly iam: true | string
  readonly etcd: true | string
}

/**
 * Parses which of Metronome, IAM and etcd can be backed up on a master.
 * @throws OperationError if the output is incomplete
 */
export function parseMasterComponents(output: string): OptionalMasterComponents {
  const has = (name: string): boolean => {
    const said = new RegExp(`^${name}=(yes|no)$`, 'm').exec(output)?.[1]
    if (said === undefined) throw new OperationError(`the script that looks what a master has did not say ${name}`)
    return said === 'yes'
  }
  const copied = (what: 'iam' | 'etcd', program: string): true | string => {
    if (has(`${what}-program`)) return true
    return has(`${what}-data`)
      ? `its data is on the masters, but there is no ${program} to copy it`
      : `${componentNotInstalledReason} (there is no ${program})`
  }
  return {
    metronome: has('metronome'),
    iam: copied('iam', 'iam-database-backup'),
    etcd: copied('etcd', 'dcos-etcdctl'),
  }
}

/** Prints whether `$1` is a genconf folder, and the size of its `serve` subfolder in bytes. */
export const inspectGenconfScript = `
[ -f "$1/config.yaml" ] && echo genconf=yes || echo genconf=no
[ -d "$1/serve" ] && echo "serve=$(du -s -B1 "$1/serve" | cut -f1)" || echo serve=0
`

export interface GenconfInfo {
  readonly isGenconf: boolean
  readonly serveBytes: number
}

export const parseGenconfInfo = (output: string): GenconfInfo => ({
  isGenconf: /^genconf=yes$/m.test(output),
  serveBytes: Number(/^serve=(\d+)$/m.exec(output)?.[1] ?? 0),
})
