// These pages of the reference are made from the code; `npm run manual:reference` writes them.
import { join } from 'node:path'
import { Config } from '@oclif/core'
import { expect, test } from 'vitest'
import { manualFolder, root } from './pages.ts'
import { formatAcceptancesPage } from './reference/acceptances.ts'
import { formatCommandsPage } from './reference/commands.ts'
import { formatJsonPage } from './reference/json.ts'
import { formatChecksPage, formatExitCodesPage, formatLintRulesPage } from './reference/lists.ts'
import { formatSettingsPage } from './reference/settings.ts'

const config = await Config.load({ root })

test.each([
  ['commands', formatCommandsPage],
  ['settings', formatSettingsPage],
  ['checks', formatChecksPage],
  ['acceptances', formatAcceptancesPage],
  ['exit-codes', formatExitCodesPage],
  ['json', formatJsonPage],
  ['lint-rules', formatLintRulesPage],
])('the page %s says what the program does', async (name, format) => {
  await expect(await format(config)).toMatchFileSnapshot(join(root, manualFolder, `reference/${name}.md`))
})
