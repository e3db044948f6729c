// Guards around the commands in ~/.ssh/config.
import type { Mutation } from '../mutation.ts'

const tests = ['test/security/ssh-config.test.ts']

export const sshConfigMutations: readonly Mutation[] = [
  {
    name: 'ssh-config/owner',
    rule: 'A ProxyCommand runs only from files of the user or root.',
    file: 'src/clients/ssh/config/config-file.ts',
    find: 'uid !== 0 && uid !== ownUid',
    replace: 'false',
    tests,
  },
  {
    name: 'ssh-config/writable',
    rule: 'A ProxyCommand runs only from files that nobody else can write.',
    file: 'src/clients/ssh/config/config-file.ts',
    find: 'mode & groupOrWorldWriteBits',
    replace: 'false',
    tests,
  },
  {
    name: 'ssh-config/included',
    rule: 'That also holds for included files.',
    file: 'src/clients/ssh/config/applicable-lines.ts',
    find: 'if (outerBlockApplies !== false) this.untrustedFile',
    replace: 'if (includeDepth === 0) this.untrustedFile',
    tests,
  },
  {
    name: 'ssh-config/plain-names',
    rule: 'Only plain names get into a ProxyCommand.',
    file: 'src/clients/ssh/config/proxy-command.ts',
    find: "(tokenLetter === 'r' ? plainUser : plainHost).test(tokenValue)",
    replace: 'true',
    tests,
  },
  {
    name: 'ssh-config/match-exec',
    rule: 'Match exec is never run.',
    file: 'src/clients/ssh/config/match.ts',
    find: "case 'all':",
    replace:
      "case 'exec': return process.getBuiltinModule('node:child_process').spawnSync('sh', ['-c', patterns]).status === 0; case 'all':",
    tests,
  },
]
