// @module-tag extended
// @module-tag alone
// @module-tag long
// The manual's pages on containers, typed on real Docker and a real Kubernetes. `npm run manual` updates them.
import { execFileSync } from 'node:child_process'
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { ensureContainerImage, ensureZookeeperImage } from '../../lab/containers/images.ts'
import { importIntoKubernetes, kubernetesUnavailable, startKubernetes } from '../../lab/containers/kubernetes.ts'
import { loadImage } from '../../lab/containers/members.ts'
import { until } from '../../lab/deadline.ts'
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
    const layout = { version: '3.8.8', start: 'compose', settings: ['autopurge.purgeInterval=1'] } as const
    await loadRelease(
      await startEnsemble(lab, ['zk1', 'zk2', 'zk3'], { ...layout, settings: [...layout.settings] }),
      '3.9.7',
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

    const manual = page(`${manualFolder}/${kubernetesPage}.md`)
    const [building = '', makingSecrets = ''] = fenced(manual, '')
    const [clusterYaml = '', abandonArgs = '', overwriteArgs = ''] = fenced(manual, 'yaml')
    const [release = '', build = '', push = ''] = building.split('\n')
    const image = push.replace('docker push ', '')
    const base = ensureContainerImage('base:1', { Env: ['PATH=/usr/bin'] }, '', () => {})
    const folder = mkdtempSync(join(tmpdir(), 'dcosctl-archive-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    execFileSync('sh', ['-c', release.replace('/tmp', folder)], { cwd: repository, stdio: 'ignore' })
    cpSync(folder, home, { recursive: true })
    // There is no registry, neither for the base nor for the push.
    await run(`${loadImage('docker', base)}; docker tag ${base.name} busybox
      (cd /opt/lab/repo; ${build.replace('/tmp', '/root')})
      ${importIntoKubernetes(`docker save ${image}`)}`)
    expect(await run(`docker run --rm --entrypoint id ${image} -u`)).toBe('65532\n')

    await startKubernetes(host)
    const zookeeper = ensureZookeeperImage('official', '3.9.7')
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
    const store = { s3: { bucket, region, endpoint, pathStyle: true } }
    writeFileSync(
      join(home, 'dcosctl.yaml'),
      stringify({ ...parse(clusterYaml), connect: `${podAddress}:2181`, store }),
    )
    cpSync(join(repository, manualFolder, 'kubernetes'), home, { recursive: true })
    await run(`kubectl create namespace backups
      kubectl label namespace backups pod-security.kubernetes.io/enforce=restricted
      kubectl config set-context --current --namespace backups
      ${makingSecrets.replace('…', `${accessKey}`).replace('…', `${secretKey}`)}`)
    await expect(run(`kubectl run plain --image ${image}`)).rejects.toThrow('violates PodSecurity "restricted')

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

    // The restore of these takes long enough to be cut off.
    const shards = Array.from({ length: 2000 }, (_, index) => `/solr/collections/shard${index}`)
    await zkCli(...shards.map(path => `create ${path}`))
    const aws = `-e AWS_ACCESS_KEY_ID=${accessKey} -e AWS_SECRET_ACCESS_KEY=${secretKey} -e AWS_EC2_METADATA_DISABLED=true`
    await run(`install -d -o 10001 other; install -m 600 -o 10001 dcosctl.yaml signing-key other
      docker run --rm --user 10001 --network host -v /root/other:/etc/dcosctl:ro ${aws} \\
        -e DCOSCTL_SIGNING_KEY=/etc/dcosctl/signing-key ${image} backup --config /etc/dcosctl/dcosctl.yaml`)
    await zkCli('deleteall /solr/collections')
    const log = await run(`kubectl delete job zookeeper-restore --cascade=foreground >&2
      rm -rf /var/log/pods/backups_zookeeper-restore*
      kubectl apply -f restore-job.yaml >&2
      until grep -rqs 'has a quorum' /var/log/pods/backups_zookeeper-restore*; do sleep 0.01; done
      kill -9 $(ps -o pid= -u 65532)
      kubectl wait --for=condition=failed --timeout=2m job/zookeeper-restore >&2
      kubectl logs job/zookeeper-restore`)
    expect(log).not.toContain('finished')

    const setArgs = (args: string) => {
      const file = join(home, 'restore-job.yaml')
      writeFileSync(file, readFileSync(file, 'utf8').replace(/args: .*\n/, args))
    }
    const expectComplete = async () => {
      const { exit, text } = await shell.type(
        'kubectl wait --for=condition=complete --timeout=5m job/zookeeper-restore',
      )
      expect(exit, text.join('\n')).toBe(0)
    }
    await until("the pod's session ends", 60, async () => !(await zkCli('ls /dcosctl')).includes('holder'), 2000)
    setArgs(abandonArgs.replace('RUN', /^Run (\S+)\./m.exec(log)?.[1] ?? ''))
    await typeExample(shell, kubernetesPage, 'replace')
    await expectComplete()
    setArgs(overwriteArgs)
    await run('kubectl replace --force -f restore-job.yaml')
    await expectComplete()

    expect((await zkCli('ls /solr/collections')).match(/shard\d+/g)).toHaveLength(shards.length)
    expect(listUntypedExamples([kubernetesPage])).toEqual([])
  })
})
