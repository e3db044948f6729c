// Which slow test files a change concerns.
import { globSync } from 'node:fs'
import { expect, test } from 'vitest'
import { repository } from '../../lab/paths.ts'
import { listSlowFiles } from './checkout.ts'
import { findTopics, isConcerned, isOfTopic, topics, topicsByFolder } from './topics.ts'

const slowFiles = listSlowFiles(repository)
const allFiles = globSync('{src,commands,runbooks,bin,test}/**/*', { cwd: repository }).concat('package-lock.json')
const listConcerned = (changed: string) => slowFiles.filter(file => isConcerned(file, changed)).map(({ path }) => path)

test('every source file has a topic, and every slow test file is reached from some folder', () => {
  const sources = allFiles.filter(path => /^(src|commands|runbooks|bin)\/.*\.(ts|js|sh)$/.test(path))
  const reached = Object.values(topicsByFolder).flat()

  expect(sources.filter(path => !findTopics(path)?.length)).toEqual([])
  expect(slowFiles.filter(({ path }) => !reached.some(topic => isOfTopic(path, topic)))).toEqual([])
})

test('the tables name nothing that is gone', () => {
  const tests = Object.values(topics).flat()

  expect(tests.filter(start => !slowFiles.some(({ path }) => path.startsWith(`test/${start}`)))).toEqual([])
  expect(Object.keys(topicsByFolder).filter(start => !allFiles.some(path => path.startsWith(start)))).toEqual([])
})

test('the nearest folder decides', () => {
  const concerned = listConcerned('src/operations/members/membership/plan.ts')

  expect(concerned).toContain('test/e2e/ensemble/membership-trouble.test.ts')
  expect(concerned.filter(path => !/membership|new-server|replace/.test(path))).toEqual([])
})

test('a change of the simulation concerns no lab, and a change of the upgrade concerns both', () => {
  const simulated = listConcerned('test/simulation/upgrades/terminal.ts')

  expect(simulated).toContain('test/simulation/busy/more-seeds.test.ts')
  expect(simulated.filter(path => !path.startsWith('test/simulation/'))).toEqual([])
  expect(listConcerned('src/operations/upgrade/plan.ts')).toEqual(
    expect.arrayContaining([...simulated, 'test/e2e/upgrade/next-start.test.ts']),
  )
})

test('a test concerns itself, a helper those that import it, a page its recording, and other texts nothing', () => {
  expect(listConcerned('test/lab/hosts.test.ts')).toEqual(['test/lab/hosts.test.ts'])
  expect(listConcerned('test/e2e/helpers/four-layouts.ts')).toEqual([
    'test/e2e/ensemble/ensemble-upgrade-and-back.test.ts',
    'test/e2e/ensemble/ensemble-upgrade-versions.test.ts',
  ])
  expect(listConcerned('runbooks/manual/concepts.md')).toContain('test/e2e/cli/manual.test.ts')
  expect(listConcerned('src/engine/README.md')).toEqual([])
})
