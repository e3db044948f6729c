// Pages are for others to read.
import { chmodSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { writeHtmlFile } from '../../../src/base/files/html-file.ts'
import { html, withoutSecrets } from '../../../src/cli/progress/html.ts'
import { scratch } from '../../utils/scratch.ts'

test('a page loses what a support archive loses', () => {
  const { text } = html`<p>${'curl https://ann:hunter2@example.org --token abcdef'}</p><p>${'it said <s3cr&t>'}</p>`

  expect(withoutSecrets(text, ['<s3cr&t>'])).toBe('<p>curl https://***@example.org --token ***</p><p>it said ***</p>')
})

test('a new page is private, and one that is written again keeps its mode', async () => {
  const path = join(scratch(), 'status.html')
  await writeHtmlFile(path, 'first')
  expect(statSync(path).mode & 0o777).toBe(0o600)

  chmodSync(path, 0o640)
  await writeHtmlFile(path, 'second')

  expect(statSync(path).mode & 0o777).toBe(0o640)
})
