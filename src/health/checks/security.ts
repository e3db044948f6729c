// Security checks: endpoints without a login, default passwords and expiring certificates. All are read-only.

import { notMeasuredWarning } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { buildNodeLogsCommand } from '../../cluster/dcos/units.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { evaluateRespondingNodes } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import { defineMasterHostCheck, runLoginCheckSuggestion } from '../checklist/host-checks.ts'

const enterpriseDocsUrl = 'https://docs.d2iq.com/mesosphere/dcos/2.2/security/ent/'
const dayMs = 24 * 3600 * 1000

const formatExpiry = (expiresAt: Date, nowMs: number): string => {
  const days = Math.floor(Math.abs(expiresAt.getTime() - nowMs) / dayMs)
  return expiresAt.getTime() < nowMs ? `expired on ${expiresAt.toISOString().slice(0, 10)}` : `expires in ${days} days`
}

export const securityHealthChecks: readonly HealthCheck[] = [
  {
    id: 'mesos-teardown',
    title: 'Mesos: not everybody can stop frameworks',
    category: 'security',
    severity: 'error',
    why: 'One request to /teardown ends a framework with all its tasks. Without a login, only a firewall protects it. dcosctl never sends that request.',
    source: 'https://mesos.apache.org/documentation/latest/authorization/',
    async ask({ fetchFlags, findOpenMasters }) {
      const mesosMasterFlags = await fetchFlags()
      const expected = 'a login for port 5050, or a firewall in front of it'
      if (mesosMasterFlags.authenticate_http_readwrite === 'true') {
        const allowsAll = (mesosMasterFlags.authorizers ?? 'local') === 'local' && mesosMasterFlags.acls === undefined
        if (!allowsAll) return passVerdict('only users with permission can stop frameworks', expected)
        const suggestion = 'restrict teardown_frameworks in the acls of Mesos'
        return failVerdict('every user with a login can stop frameworks', expected, suggestion)
      }
      const mastersWithoutLogin = await findOpenMasters('mesos')
      if (mastersWithoutLogin.length === 0)
        return passVerdict("Mesos needs no login, but this host can't reach port 5050", expected)
      const remedy = 'let only the nodes of the cluster reach port 5050 of the masters'
      return failVerdict(
        `port 5050 of ${mastersWithoutLogin.join(', ')} needs no login and is open to this host`,
        expected,
        remedy,
      )
    },
  },
  {
    id: 'exhibitor-open',
    title: 'Exhibitor: not everybody can change ZooKeeper',
    category: 'security',
    severity: 'warning',
    why: 'Unless you set exhibitor_admin_password, or install the files for TLS, Exhibitor has no login. Then anybody who can reach it can read and change all znodes, and restart ZooKeeper.',
    source: enterpriseDocsUrl,
    async ask({ findOpenMasters }) {
      const expected = 'a login for port 8181 of the masters, or a firewall in front of it'
      const openNodes = await findOpenMasters('exhibitor')
      if (openNodes.length === 0) return passVerdict('this host gets no answer without SSH or a login', expected)
      const suggestion = 'let only the nodes of the cluster reach port 8181 of the masters'
      return failVerdict(`this host can reach it on ${openNodes.join(', ')}`, expected, suggestion)
    },
  },
  defineMasterHostCheck({
    id: 'zookeeper-password',
    category: 'security',
    title: 'ZooKeeper: the default password was changed',
    severity: 'error',
    why: 'DC/OS Enterprise protects its secrets in ZooKeeper with a default password that everybody knows, unless you set your own in config.yaml.',
    source: enterpriseDocsUrl,
    okText: 'no master uses it',
    expected: 'your own zk_super_credentials in config.yaml',
    suggestion: "keep everybody but the nodes away from port 2181: the password can't be changed later",
    findProblem({ hasDefaultPassword }) {
      if (hasDefaultPassword === undefined) return notMeasuredWarning('while ZooKeeper does not run')
      return hasDefaultPassword ? 'super:secret' : undefined
    },
  }),
  defineMasterHostCheck({
    id: 'security-mode',
    category: 'security',
    title: 'DC/OS Enterprise: the security mode is strict',
    severity: 'note',
    why: 'In permissive mode, services need no login of their own. Open DC/OS has no security modes. dcosctl does not support strict mode yet: you would have to back up and upgrade without it.',
    source: enterpriseDocsUrl,
    okText: 'no master runs in a weaker mode',
    expected: 'security: strict in config.yaml',
    suggestion:
      'if you can do without dcosctl, which does not support strict mode yet, give each service an account, then make `security` in config.yaml one step stricter',
    findProblem: ({ mode }) => (mode === 'permissive' || mode === 'disabled' ? mode : undefined),
  }),
  defineMasterHostCheck({
    id: 'secrets-private',
    category: 'security',
    title: 'Masters: the files of ZooKeeper are private',
    severity: 'error',
    why: 'Until DC/OS 1.12.3 every user of a master could read the files of ZooKeeper, with all secrets in them.',
    source: 'https://docs.d2iq.com/mesosphere/dcos/1.12/release-notes/1.12.3/',
    okText: 'only their owner can read them',
    expected: 'folders that only their owner can read',
    suggestion: suggest`on that master:  sudo chmod o-rwx FOLDER`,
    findProblem: ({ readable }) => (readable.length > 0 ? `every user can read ${readable.join(' and ')}` : undefined),
  }),
  {
    id: 'certificate',
    title: 'Admin Router: the certificate is valid',
    category: 'security',
    severity: 'warning',
    why: 'Browsers, the dcos command and CI refuse an expired certificate. The one that came with open DC/OS 1.10 to 2.2 expired on 2025-04-26.',
    source: `${enterpriseDocsUrl}tls-ssl/ (our own limit)`,
    limit: { usual: 30, unit: 'days' },
    async ask({ getCertExpiries, now }, minDays) {
      const certExpiryAnswers = await getCertExpiries()
      const remedy = certExpiryAnswers.some(answer => 'value' in answer && typeof answer.value === 'string')
        ? suggest`see why:  ${buildNodeLogsCommand('adminRouter')}`
        : 'install a new certificate for Admin Router on the masters'
      const texts = {
        observed: `valid for more than ${minDays} days`,
        expected: `valid for at least ${minDays} days`,
        suggestion: remedy,
      }
      return evaluateRespondingNodes(certExpiryAnswers, texts, runLoginCheckSuggestion, expiryOrProblem => {
        if (typeof expiryOrProblem === 'string') return expiryOrProblem
        return expiryOrProblem.getTime() - now < minDays * dayMs ? formatExpiry(expiryOrProblem, now) : undefined
      })
    },
  },
  defineMasterHostCheck({
    id: 'authority',
    category: 'security',
    title: "Masters: the cluster's own CA is valid",
    severity: 'warning',
    why: 'When the certificate authority of DC/OS Enterprise expires, its services no longer trust each other.',
    source: `${enterpriseDocsUrl}tls-ssl/ (our own limit)`,
    limit: { usual: 90, unit: 'days' },
    okText: 'none expires soon',
    expected: 'a certificate authority that is valid for longer',
    suggestion: 'plan its replacement with your vendor',
    findProblem({ caCertificates }, minDays, now) {
      const first = caCertificates.toSorted((a, b) => a.expiresAt.getTime() - b.expiresAt.getTime())[0]
      return first && first.expiresAt.getTime() - now < minDays * dayMs ? formatExpiry(first.expiresAt, now) : undefined
    },
  }),
]
