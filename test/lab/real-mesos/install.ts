// Gets Apache Mesos from published packages, once per machine. README.md says how.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type CondaProgram, condaFolder, condaMissing, ensureConda } from '../../utils/conda.ts'
import { notInstalled } from '../../utils/needs.ts'
import type { Say } from '../say.ts'
import type { MesosKind } from '../topology.ts'

const source = (name: string) => readFileSync(join(import.meta.dirname, name), 'utf8')

const mesos: CondaProgram = {
  name: 'Mesos',
  // What the library was linked with in 2020, and a Python that still has easy_install.
  packages: ['python=2.7', 'setuptools=44', 'openssl=1.0.2', 'libcurl=7.64'],
  finish: `cat >main.cpp <<'END'\n${source('main.cpp')}END\n${source('build.sh')}`,
}

export const realMesosFolder: string = condaFolder(mesos)

/** The reason for `unless`; undefined where it is installed. */
export const realMesosMissing = (): string | undefined => condaMissing(mesos)

/** For tests that run on either: the real one where it is installed. */
export const bestMesos = (): MesosKind => (realMesosMissing() ? 'simulated' : 'real')

export function ensureRealMesos(log: Say): void {
  if (!realMesosMissing()) return
  if (process.arch !== 'x64') throw new Error('Real Mesos is published for x86-64 only.')
  if (notInstalled(['g++'])) throw new Error('Real Mesos needs g++. Install it with: bin/setup mesos')
  ensureConda(mesos, log)
}
