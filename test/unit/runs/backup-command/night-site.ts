// A control host that runs cron's line on a real ZooKeeper, with a receiver for its notifications.
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { opCodes } from '../../../../src/clients/zookeeper/batch/protocol.ts'
import { buildScheduledArgv } from '../../../../src/schedule/command-line.ts'
import { launcher } from '../../../utils/launcher.ts'
import { startS3Double } from '../../../utils/s3-double/s3-double.ts'
import { scratch } from '../../../utils/scratch.ts'
import { hasKeyAlready } from '../../../utils/signing.ts'
import { create, type realServer } from '../../operations/restore/subtree/real-tree.ts'

let siteCount = 0

export async function openNightSite(server: ReturnType<typeof realServer>) {
  const folder = scratch()
  const path = (name: string) => join(folder, name)
  const chroot = `/site${++siteCount}`
  const zookeeper = await server.pipe()
  const znodes = ['a', 'b', 'c'].map(name => `${chroot}/${name}`)
  for (const znode of [chroot, ...znodes]) await create(zookeeper, znode)
  const heard: { url: string; body: string }[] = []
  const receiver = createServer(async (request, response) => {
    heard.push({ url: request.url ?? '', body: (await request.toArray()).join('') })
    response.end()
  }).listen(0, '127.0.0.1')
  await once(receiver, 'listening')
  onTestFinished(() => void receiver.close())
  const url = `http://127.0.0.1:${(receiver.address() as { port: number }).port}`
  mkdirSync(path('store'))
  hasKeyAlready(path('state'))
  const env: NodeJS.ProcessEnv = { PATH: process.env.PATH, HOME: folder, XDG_STATE_HOME: path('state') }
  const file = {
    kind: 'zookeeper',
    cluster: { name: 'zk', id: 'aa11bb22-0000-4000-8000-00000000cafe' },
    connect: `127.0.0.1:${server.member.port}${chroot}`,
    store: { directory: path('store') } as object,
    encryption: 'none',
    notify: {
      ping: { url: `${url}/ping` },
      webhook: { url: `${url}/hook` as unknown, on: ['success', 'failure'] },
      textfile: path('zk.prom'),
    },
  }
  const configPath = path('dcosctl.yaml')
  function start(...args: readonly string[]) {
    writeFileSync(configPath, JSON.stringify(file))
    const { promise, resolve } = Promise.withResolvers<{ exit: number; stdout: string; stderr: string }>()
    const child = execFile(launcher, args, { env, cwd: folder }, (error, stdout, stderr) =>
      resolve({ exit: typeof error?.code === 'number' ? error.code : error ? -1 : 0, stdout, stderr }),
    )
    return Object.assign(promise, { child })
  }
  const [, ...cronArgs] = buildScheduledArgv({
    launcherPath: launcher,
    configPath,
    maxStartDelay: undefined,
    waitIfBusy: undefined,
  })
  const metric = (name: string) =>
    Number(new RegExp(`^dcosctl_backup_${name}\\{.* (\\S+)$`, 'm').exec(readFileSync(path('zk.prom'), 'utf8'))?.[1])
  const site = {
    file,
    env,
    path,
    heard,
    start,
    metric,
    night: (...more: readonly string[]) => start(...cronArgs, ...more),
    countBackups: () => globSync('store/zk/*/manifest.json', { cwd: folder }).length,
    addEphemeral: () => create(zookeeper, `${chroot}/owner`, null, 1),
    async empty() {
      for (const znode of znodes) await zookeeper.call(opCodes.delete, znode, to => to.string(znode).int(-1))
    },
  }
  return site
}
export type Site = Awaited<ReturnType<typeof openNightSite>>

export async function useLockedBucket(site: Site) {
  const double = await startS3Double({ buckets: { backups: {} }, habits: ['bucket lock'] })
  onTestFinished(() => double.stop())
  site.file.store = { s3: { bucket: 'backups', endpoint: double.endpoint, region: 'us-east-1', pathStyle: true } }
  Object.assign(site.env, {
    AWS_ACCESS_KEY_ID: double.accessKey,
    AWS_SECRET_ACCESS_KEY: double.secretKey,
    AWS_EC2_METADATA_DISABLED: 'true',
  })
  site.countBackups = () =>
    [...(double.buckets.get('backups')?.objects.keys() ?? [])].filter(key => key.endsWith('/manifest.json')).length
  return double
}
