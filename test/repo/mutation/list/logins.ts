// A guard against what a node's proxy could do to a script.
import type { Mutation } from '../mutation.ts'

export const loginMutations: readonly Mutation[] = [
  {
    name: 'logins/no-proxy',
    rule: 'No request to a node’s own services takes a proxy.',
    file: 'src/cluster/dcos/scripts/iam-members.sh',
    find: "--noproxy '*' ",
    replace: '',
    tests: ['test/repo/no-proxy.test.ts'],
  },
]
