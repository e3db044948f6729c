// Guards around SSH certificates, and what a node's sudo and proxy could do to a script.
import type { Mutation } from '../mutation.ts'

const logins = ['test/unit/clients/ssh/logins.test.ts']
const runs = ['test/unit/runs/login-certificates.test.ts']

export const loginMutations: readonly Mutation[] = [
  {
    name: 'logins/identities-only',
    rule: 'With IdentitiesOnly, only certificates of the configured keys are offered.',
    file: 'src/clients/ssh/login.ts',
    find: 'parseSshCertificate(key)?.publicKey === publicKey',
    replace: 'parseSshCertificate(key)',
    tests: logins,
    testTitle: 'with IdentitiesOnly',
  },
  {
    name: 'logins/renewed',
    rule: 'A renewed certificate and its key are used without a restart.',
    file: 'src/clients/ssh/route.ts',
    find: 'await readIdentities(readSshIdentity)',
    replace: 'cachedIdentities',
    tests: logins,
    testTitle: 'takes a renewed certificate',
  },
  {
    name: 'logins/plan-warns',
    rule: 'A plan warns of a certificate that ends before its run.',
    file: 'src/runs/readiness.ts',
    find: '...warnOfCertificateEndInRun(ctx, plan)',
    replace: '',
    tests: runs,
  },
  {
    name: 'logins/schedule-warns',
    rule: 'A schedule warns of a certificate that ends before its next backup.',
    file: 'src/runs/backup-command/trial.ts',
    find: 'warnOfCertificateEnd(ctx, nextBackupMs,',
    replace: 'warnOfCertificateEnd(ctx, 0,',
    tests: runs,
  },
  {
    name: 'logins/pause-cause',
    rule: 'A pause is put down to a certificate only after a refused login.',
    file: 'src/runs/login-certificates.ts',
    find: 'ctx.hosts.logins?.refusedBy.size',
    replace: 'true',
    tests: runs,
  },
  {
    name: 'logins/stream-waits',
    rule: 'The shell of a stream lives until its output has arrived.',
    file: 'src/clients/ssh/framing.ts',
    find: 'read -r line; exit; }',
    replace: 'exit; }',
    tests: ['test/unit/clients/ssh/openssh.test.ts'],
    testTitle: 'outlives its script',
  },
  {
    name: 'logins/no-proxy',
    rule: 'No request to a node’s own services takes a proxy.',
    file: 'src/cluster/dcos/scripts/iam-members.sh',
    find: "--noproxy '*' ",
    replace: '',
    tests: ['test/repo/no-proxy.test.ts'],
  },
]
