// Debian's ClickHouse on a plain host of a lab.
import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellQuote } from '../../../src/base/text/shell-quote.ts'
import { until } from '../deadline.ts'
import { cache, keepFirst } from '../debian-tree.ts'
import type { Ensemble } from '../ensemble/ensemble.ts'
import { asRoot } from '../ensemble/install.ts'
import type { LabHost } from '../lab.ts'

const home = '/opt/clickhouse'
export const clickhouseDataDir = '/var/lib/clickhouse'

export interface Clickhouse {
  start(): Promise<void>
  stop(): Promise<void>
  query(sql: string): Promise<string>
}

/** Downloads the server and the packages that it needs and the host lacks, once per machine. */
function ensurePackages(host: LabHost): string {
  const folder = join(cache, 'clickhouse-debian')
  if (existsSync(folder)) return folder
  const building = `${folder}.building-${process.pid}`
  mkdirSync(join(building, 'partial'), { recursive: true })
  // apt can't resolve a path through /proc.
  copyFileSync(join(host.disk, 'var/lib/dpkg/status'), join(building, 'status'))
  const options = [
    `Dir::State::status=${join(building, 'status')}`,
    `Dir::Cache::archives=${building}`,
    'Dir::Cache::pkgcache=',
    'Debug::NoLocking=true',
  ].flatMap(option => ['-o', option])
  const download = ['install', '--download-only', '-y', '--no-install-recommends', '--no-upgrade']
  execFileSync('apt-get', [...download, ...options, 'clickhouse-server'], { stdio: 'pipe' })
  keepFirst(building, folder)
  return folder
}

/** Unpacks and starts it. */
export async function startClickhouse(ensemble: Ensemble, name: string): Promise<Clickhouse> {
  const host = ensemble.lab.node(name)
  const packages = ensurePackages(host)
  for (const file of readdirSync(packages).filter(file => file.endsWith('.deb')))
    execFileSync('dpkg-deb', ['--extract', join(packages, file), join(host.disk, home)])
  const nodes = ensemble.hosts.map(
    ({ address }) => `<node><host>${address}</host><port>${ensemble.layout.clientPort}</port></node>`,
  )
  writeFileSync(
    join(host.disk, home, 'config.xml'),
    `<yandex>
  <logger><level>warning</level><console>1</console></logger>
  <listen_host>127.0.0.1</listen_host><http_port>8123</http_port><tcp_port>9000</tcp_port>
  <interserver_http_host>${name}</interserver_http_host><interserver_http_port>9009</interserver_http_port>
  <path>${clickhouseDataDir}/</path><timezone>UTC</timezone><mark_cache_size>9000000</mark_cache_size>
  <users_config>${home}/etc/clickhouse-server/users.xml</users_config>
  <zookeeper>${nodes.join('')}</zookeeper>
</yandex>`,
  )
  await asRoot(
    host,
    `libraries=$(find ${home} -name '*.so*' -printf '%h\\n' | sort -u | paste -sd:)
    printf '%s\\n' [Service] Environment=LD_LIBRARY_PATH=$libraries \\
      'ExecStart=${home}/usr/sbin/clickhouse-server --config-file=${home}/config.xml' >/etc/systemd/system/clickhouse.service
    systemctl daemon-reload`,
  )
  const query = async (sql: string) =>
    (await asRoot(host, `curl -sS --fail-with-body --data-binary ${shellQuote(sql)} 127.0.0.1:8123`)).trim()
  const clickhouse: Clickhouse = {
    query,
    async start() {
      await asRoot(host, 'systemctl start clickhouse')
      const isWritable = async () =>
        (await query('select sum(is_readonly) from system.replicas').catch(() => '')) === '0'
      await until('ClickHouse has started', 60, isWritable, 300)
    },
    stop: async () => void (await asRoot(host, 'systemctl stop clickhouse')),
  }
  await clickhouse.start()
  return clickhouse
}
