// Guards of the diagnosis: what it quotes, records and suggests.
import type { Mutation } from '../mutation.ts'

const changes = ['test/unit/cluster/host/node-changes.test.ts']

export const diagnosisMutations: readonly Mutation[] = [
  {
    name: 'diagnosis/quote-secrets',
    rule: 'Quoted lines of a log have no secrets.',
    file: 'src/health/causes/collect-evidence.ts',
    find: "(knownSecrets ? redactSecrets(cutDefinitions(textToRedact), knownSecrets).text : '')",
    replace: 'textToRedact',
    tests: ['test/unit/cluster/host/node-diagnostics.test.ts'],
  },
  {
    name: 'diagnosis/error-secrets',
    rule: 'Recent errors from the journals have no secrets.',
    file: 'src/cluster/host/recent-errors.ts',
    find: '[redact(text)]',
    replace: '[text]',
    tests: ['test/unit/cluster/host/recent-errors.test.ts'],
  },
  {
    name: 'diagnosis/hide-values',
    rule: 'Settings that are not known to be harmless are recorded only as HMACs.',
    file: 'src/cluster/host/node-facts.ts',
    find: '...(!isSafeToShow && { isHidden: true }),',
    replace: '',
    tests: changes,
    testTitle: 'a record is private',
  },
]
