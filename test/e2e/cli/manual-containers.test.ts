// @module-tag extended
// @module-tag alone
// @module-tag long
// The manual's pages on containers, typed on real Docker and a real Kubernetes. `npm run manual` updates them.
import { execFileSync } from 'node:child_process'
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { ensureContainerImage, ensureZookeeperImage } from '../../lab/containers/images.ts'
import { importIntoKubernetes, kubernetesUnavailable, startKubernetes } from '../../lab/containers/kubernetes.ts'
import { loadImage } from '../../lab/containers/members.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { asRoot } from '../../lab/ensemble/install.ts'
import { type Lab, type LabOptions, labUnavailable, labUp } from '../../lab/lab.ts'
import { repository } from '../../lab/paths.ts'
import { fenced, manualFolder, page } from '../../repo/manual/pages.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { loadRelease } from '../helpers/container-site.ts'
import { deskOf } from '../helpers/desk.ts'
import { containerPages, listUntypedExamples, typeExample } from '../helpers/manual-examples.ts'

const [dockerPage, kubernetesPage] = containerPages

async function openLab(options: LabOptions): Promise<Lab> {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-manual-'))
  const lab = await labUp({ ...options, docker: true, dir: join(folder, 'lab') })
  onTestFinished(async () => {
    await lab.down()
    rmSync(folder, { recursive: true, force: true })
  })
  return lab
}

describe('containers', () => {
  test('ZooKeeper in Docker', unless(notInstalled(['tmux']) ?? labUnavailable({ s3: false })), async () => {
    const lab = await openLab({ hosts: 3, s3: false, system: 'debian-13' })
    const desk = deskOf(lab)
    onTestFinished(() => desk.close())
    const layout = { version: '3.8.6', start: 'compose', settings: ['autopurge.purgeInterval=1'] } as const
    await loadRelease(
      await startEnsemble(lab, ['zk1', 'zk2', 'zk3'], { ...layout, settings: [...layout.settings] }),
      '3.9.5',
    )

    await typeExample(desk, dockerPage, 'init')
    const limit = { within: '2m', every: '1s', steady: '1s' }
    appendFileSync(
      join(desk.home, 'dcosctl.yaml'),
      stringify({ checks: { limits: { 'disk-space': 0 } }, patience: { master: limit } }),
    )
    for (const words of ['check', 'upgrade']) await typeExample(desk, dockerPage, words)

    expect(listUntypedExamples([dockerPage])).toEqual([])
  })

  test('Kubernetes', unless(labUnavailable() ?? kubernetesUnavailable()), async () => {
    const lab = await openLab({ hosts: 1, s3: true })
    const host = lab.node('zk1')
    const home = join(host.disk, 'root')
    const run = (script: string) => asRoot(host, `cd /root\n${script}`)

    const image = 'registry.example.com/dcosctl:1'
    const base = ensureContainerImage('base:1', { Env: ['PATH=/usr/bin'] }, '', () => {})
    mkdirSync(join(home, 'archive'))
    const folder = mkdtempSync(join(tmpdir(), 'dcosctl-archive-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    execFileSync(join(repository, 'bin/release'), [folder], { stdio: 'ignore' })
    cpSync(folder, join(home, 'archive'), { recursive: true })
    await run(`${loadImage('docker', base)}
      docker build -q -f /opt/lab/repo/bin/Containerfile --build-arg BASE=${base.name} -t ${image} archive
      ${importIntoKubernetes(`docker save ${image}`)}`)
    expect(await run(`docker run --rm --entrypoint id ${image} -u`)).toBe('65532\n')

    await startKubernetes(host)
    const zookeeper = ensureZookeeperImage('official', '3.9.5')
    const labels = { app: 'zk' }
    const container = {
      name: 'zk',
      image: zookeeper.name,
      readinessProbe: { tcpSocket: { port: 2181 }, periodSeconds: 1 },
    }
    const template = { metadata: { labels }, spec: { enableServiceLinks: false, containers: [container] } }
    const spec = { serviceName: 'zk', selector: { matchLabels: labels }, template }
    writeFileSync(
      join(home, 'zk.json'),
      JSON.stringify({ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'zk' }, spec }),
    )
    const podAddress = await run(`${importIntoKubernetes(zookeeper.printCommand)}
      { kubectl apply -f zk.json; kubectl rollout status --timeout=4m statefulset/zk; } >&2
      kubectl get pod zk-0 -o jsonpath={.status.podIP}`)
    const zkCli = (...commands: readonly string[]) =>
      run(
        `printf '%s\\n' '${commands.join("' '")}' | java -XX:TieredStopAtLevel=1 -cp /usr/share/java/zookeeper.jar:/usr/share/java/commons-cli.jar org.apache.zookeeper.ZooKeeperMain -server ${podAddress}`,
      )
    await zkCli('create /solr', 'create /solr/collections', 'create /solr/collections/books shelved')

    const { bucket, region, endpoint, accessKey, secretKey } = lab.description.s3 ?? {}
    const clusterFile = parse(fenced(page(`${manualFolder}/${kubernetesPage}.md`), 'yaml')[0] ?? '')
    const store = { s3: { bucket, region, endpoint, pathStyle: true } }
    writeFileSync(join(home, 'dcosctl.yaml'), stringify({ ...clusterFile, connect: `${podAddress}:2181`, store }))
    cpSync(join(repository, manualFolder, 'kubernetes'), home, { recursive: true })
    await run(`ssh-keygen -q -t ed25519 -N '' -C cronjob -f signing-key
      kubectl create secret generic dcosctl --from-file=signing-key --from-file=dcosctl.yaml
      kubectl create secret generic aws-credentials --from-literal=AWS_ACCESS_KEY_ID=${accessKey} --from-literal=AWS_SECRET_ACCESS_KEY=${secretKey}`)

    const shell = {
      async type(line: string) {
        const script = `cd /root; exec 2>&1; ${line} || { kubectl logs -l job-name --tail 50; kubectl get events | tail; exit 1; }`
        const { exit, stdout } = await host.exec(script.replace('=5m', '=2m'), { timeout: 200 })
        const text = stdout.trimEnd().split('\n')
        return { exit, text, screen: text }
      },
    }
    for (const words of ['apply', 'create job', 'wait']) await typeExample(shell, kubernetesPage, words)
    expect(await run('kubectl logs job/first-backup')).toBe('')
    await zkCli('deleteall /solr/collections')
    expect(await zkCli('ls /solr')).toContain('[]')
    for (const words of ['apply', 'wait', 'logs']) await typeExample(shell, kubernetesPage, words)

    expect(await zkCli('get /solr/collections/books')).toMatch(/^shelved$/m)
    expect(listUntypedExamples([kubernetesPage])).toEqual([])
  })
})
