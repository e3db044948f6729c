// Finds the real etcd on this machine: the version of DC/OS from conda-forge, else the one that bin/setup unpacks from Debian.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type CondaProgram, condaFolder, condaMissing, ensureConda } from '../utils/conda.ts'
import { notInstalled } from '../utils/needs.ts'
import { rootOf } from '../utils/unpacked.ts'
import type { Say } from './say.ts'

const etcdOfDcos: CondaProgram = { name: 'etcd', packages: ['etcd=3.4.9'] }

function findProgram(name: string): string | undefined {
  const fromConda = condaMissing(etcdOfDcos) ? [] : [join(condaFolder(etcdOfDcos), 'bin')]
  const folders = [...fromConda, `${rootOf('etcd-server')}/usr/bin`, '/usr/bin']
  return folders.map(folder => join(folder, name)).find(existsSync)
}

/** The reason for `unless`; undefined where etcd is there. */
export const etcdMissing = (): string | undefined =>
  findProgram('etcd') && findProgram('etcdctl') ? undefined : 'not installed: etcd (bin/setup unpacks it)'

/** Returns the whole paths of both programs. Throws where `etcdMissing` has a reason. */
export function etcdPrograms(): { readonly etcd: string; readonly etcdctl: string } {
  const [etcd, etcdctl] = [findProgram('etcd'), findProgram('etcdctl')]
  if (etcd === undefined || etcdctl === undefined) throw new Error(etcdMissing())
  return { etcd, etcdctl }
}

/** Installs the version of DC/OS where there is micromamba. */
export function installEtcdOfDcos(log: Say): void {
  if (!notInstalled(['micromamba'])) ensureConda(etcdOfDcos, log)
}
