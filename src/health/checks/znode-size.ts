// Checks the largest data and the longest list of children of any znode, as the newest backup has recorded them.

import { suggest } from '../../base/text/suggestion.ts'
import { passVerdict } from '../../plan/verdict.ts'
import { findZookeeperContent } from '../../store/restorable.ts'
import type { HealthCheck } from '../checklist/health-check.ts'

const formatKib = (bytes: number): string => `${Math.floor(bytes / 1024)} KB`

export const znodeSizeHealthCheck: HealthCheck = {
  id: 'znode-size',
  title: 'ZooKeeper: no znode is too large',
  category: 'zookeeper',
  severity: 'error',
  why: "ZooKeeper disconnects clients that send 1 MB or more at once. The owner of a znode that large, often Marathon, can no longer save it. This is an error at twice the limit, otherwise a warning. Java clients can't read a list of children of 1 MB either, so a list beyond the limit is a warning. The sizes come from the newest backup.",
  source: 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html#Unsafe+Options (half of jute.maxbuffer)',
  limit: { usual: 512, unit: 'KB' },
  async ask({ getNewestBackup }, maxKib) {
    const expected = `at most ${maxKib} KB in each znode, and in each list of children`
    const takeBackup = suggest`take a backup:  dcosctl backup`
    const newestBackup = await getNewestBackup()
    const { largestZnode, longestChildList } = (newestBackup && findZookeeperContent(newestBackup.manifest)) ?? {}
    if (!largestZnode) {
      const observed = "can't tell: there is no backup that says it"
      return { passed: false, observed, expected, suggestion: takeBackup, severity: 'note' }
    }

    const maxBytes = maxKib * 1024
    const dataText = `${formatKib(largestZnode.bytes)} in ${largestZnode.path}`
    const listProblem =
      longestChildList && longestChildList.bytes > maxBytes
        ? `${formatKib(longestChildList.bytes)} in the list of children of ${longestChildList.path}`
        : undefined

    if (largestZnode.bytes > maxBytes) {
      const observed = listProblem === undefined ? dataText : `${dataText}; ${listProblem}`
      const suggestion = suggest`see what else is large there:  dcosctl inspect zookeeper FILE --stats`
      return {
        passed: false,
        observed,
        expected,
        suggestion,
        ...(largestZnode.bytes < 2 * maxBytes && { severity: 'warning' }),
      }
    }

    if (listProblem !== undefined) {
      const suggestion =
        'have its application delete the children that it no longer needs, or raise jute.maxbuffer in its clients'
      return { passed: false, observed: listProblem, expected, suggestion, severity: 'warning' }
    }

    if (!longestChildList) {
      const observed = `${dataText}; can't tell of lists of children: an older dcosctl took the newest backup`
      return { passed: false, observed, expected, suggestion: takeBackup, severity: 'note' }
    }

    return passVerdict(dataText, expected)
  },
}
