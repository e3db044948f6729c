// Whether rules, as iptables-save prints them, certainly reject a new connection from 10.0.0.1 to port 2888.
import { expect, test } from 'vitest'
import { isRejectedByFirewall, parseFirewallRules } from '../../../../src/cluster/host/firewall-rules.ts'

const isRejected = (lines: readonly string[]) =>
  isRejectedByFirewall(parseFirewallRules(lines), 'INPUT', {
    sourceIp: '10.0.0.1',
    destinationIp: '10.0.0.2',
    port: 2888,
  })

const rest = 'INPUT -j REJECT --reject-with icmp-port-unreachable'

test.each([
  [true, ['INPUT ! -i lo -p tcp -m tcp --dport 2888 -j REJECT --reject-with tcp-reset']],
  [true, ['INPUT -p tcp -m tcp --dport 2888 --tcp-flags FIN,SYN,RST,ACK SYN -j REJECT']],
  [true, ['INPUT -p tcp -m multiport --dports 22,2000:3000 -m comment --comment "no -j ACCEPT" -j REJECT']],
  [true, ['INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT', 'INPUT -i lo -j ACCEPT', 'INPUT -j LOG', rest]],
  [true, ['INPUT -s 10.0.1.0/24 -j ACCEPT', 'INPUT -p udp -j ACCEPT', 'INPUT -j own', 'own -j REJECT']],
  [true, ['INPUT -j own', rest, 'own -j RETURN', 'own -j ACCEPT']],
  [false, []],
  [false, ['INPUT -p tcp -m tcp --dport 28880 -j REJECT', 'FORWARD -j REJECT', 'INPUT -d 10.0.0.3/32 -j REJECT']],
  [false, ['INPUT -s 10.0.0.0/24 -j ACCEPT', rest]],
  [false, ['INPUT ! -s 10.0.0.0/8 -j REJECT']],
  [false, ['INPUT -i eth1 -j REJECT']],
  [false, ['INPUT -m set --match-set masters src -j ACCEPT', rest]],
  [false, ['INPUT -i eth0 -j own', rest, 'own -j ACCEPT']],
  [false, ['INPUT -g own', rest]],
  [false, ['INPUT -j own', 'own -i eth0 -j RETURN', 'own -j REJECT']],
  [false, ['INPUT -j INPUT', rest]],
])('%s for %j', (wanted, rules) => {
  expect(isRejected(['*filter', ':INPUT ACCEPT [0:0]', ...rules.map(rule => `-A ${rule}`), 'COMMIT'])).toBe(wanted)
})

test('a table that is cut short proves nothing', () => {
  expect(isRejected(['*filter', '-A INPUT -j own', `-A ${rest}`])).toBe(false)
})
