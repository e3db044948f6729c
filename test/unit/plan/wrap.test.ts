import { expect, test } from 'vitest'
import { suggest } from '../../../src/base/text/suggestion.ts'
import { formatBulletPoints, wrapText } from '../../../src/base/text/wrap.ts'

test('lines break at spaces, what follows the first one is indented, and none is longer than asked', () => {
  expect(wrapText('- the old data stays beside the new', 16, '  ')).toEqual([
    '- the old data',
    '  stays beside',
    '  the new',
  ])
})

test('a word longer than the line stays whole, so that a path can be copied', () => {
  expect(wrapText('move /var/lib/dcos/exhibitor aside', 10)).toEqual(['move', '/var/lib/dcos/exhibitor', 'aside'])
})

test('spaces in front, and two in a row, stay', () => {
  expect(wrapText('  * resume:  dcosctl run resume', 80)).toEqual(['  * resume:  dcosctl run resume'])
})

test('what to type next stays in one piece, on a line of its own if the advice is long', () => {
  const why = 'a long reason that needs more than one line of a terminal, as reasons sometimes do'

  expect(
    formatBulletPoints([
      suggest`see the disk:  df -h`,
      suggest`${why}:  journalctl -u dcos-exhibitor --since yesterday`,
      why,
    ]),
  ).toEqual([
    '  * see the disk:  df -h',
    '  * a long reason that needs more than one line of a terminal, as reasons',
    '    sometimes do:',
    '      journalctl -u dcos-exhibitor --since yesterday',
    '  * a long reason that needs more than one line of a terminal, as reasons',
    '    sometimes do',
  ])
})
