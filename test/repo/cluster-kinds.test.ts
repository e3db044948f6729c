// Shared code does not ask which kind of cluster it has. src/cluster/context/README.md says what to do instead.
//
// This searches the source's text, so it finds the usual ways to ask. It does not follow an answer into another name
// or a fallback value, and it does not count declarations (`needs`, `assertClusterHasFeature`) or what the operator
// typed (`init --zookeeper`).
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')

const lines = globSync('{src,commands,runbooks}/**/*.ts', { cwd: root })
  .toSorted()
  .flatMap(path =>
    readFileSync(join(root, path), 'utf8')
      .split('\n')
      .filter(text => !/^\s*(\/\/|\/?\*|import )/.test(text))
      .map(text => ({ path, text })),
  )

/** The files that define the kinds, choose between them, and refuse or skip by them. */
const implementation = /(cluster-kinds?|context\/[\w-]*kind)\.ts$/

const waysToAsk = [
  /\bis(Of)?(Ensemble|Dcos)( \?| &&| \|\||\(|\)|$)/,
  /\b[fF]ile\??\.kind [!=]==/,
  /([!=]==|case) ('dcos'|'member'|dcosKind|ensembleKind)/,
  /(\bnodeNoun|getMasterOrMemberNoun\(\w+\)) [!=]==/,
  /(\b[fF]ile| content)\??\.members\b(?![.,])|'members' in /,
  /getEnsembleMembers\(\w+\) (\?|&&|\|\|)|(!|\|\| |&& |if \()getEnsembleMembers\(/,
  /getClusterKindLabelsAndFeatures\([\w.]+\)\.features|listClusterKindsWithFeature\(/,
]

const findLines = (...patterns: readonly RegExp[]): readonly string[] =>
  lines.filter(({ text }) => patterns.some(pattern => pattern.test(text))).map(({ path }) => path)

// Some code has to ask, such as that which recognizes the kind of a cluster file, a host or a backup.
test('no new branch on the kind appears outside its implementations', () => {
  const branches = findLines(...waysToAsk).filter(path => !implementation.test(path))
  expect(branches).not.toEqual([])
  expect(branches.length, branches.join('\n')).toBeLessThanOrEqual(8)
})

test('the chroot is read in one place', () => {
  expect(findLines(/connect\??\.chroot/)).toHaveLength(1)
})

test('each folder has at most one table by kind', () => {
  const folders = findLines(/\bselectByClusterKind\(/).map(dirname)
  expect(folders).not.toEqual([])
  expect(folders).toEqual([...new Set(folders)])
})
