// The picture in the README is drawn from the recorded session. `npm run manual` draws it again.
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { linksOf, page, root } from './pages.ts'
import { picture, recording } from './picture.ts'

test('the picture in the README shows the recorded session', async () => {
  const [path = ''] = linksOf(page('README.md')).flatMap(link => (link.path.endsWith('.svg') ? link.path : []))
  await expect(picture(page(recording), 'dcosctl in a terminal')).toMatchFileSnapshot(join(root, path))
})

test('colours and characters with a meaning in SVG are kept', () => {
  const text = '```console\n$ dcosctl check\n\u001b[32mhealthy\u001b[39m  a < b\n```\n'
  const drawn = picture({ path: '', text }, 'x')
  expect(drawn).toMatch(/fill="#56d364">healthy</)
  expect(drawn).toContain('>a\u00a0&lt;\u00a0b<')
})
