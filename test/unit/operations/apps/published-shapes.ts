// App definitions in the shapes that public repositories hold, with invented names and values.

export interface Shape {
  readonly definition: object
  /** What a colleague would rightly say about it. */
  readonly right: readonly string[]
  /** What `apps lint` says although it does not apply here. */
  readonly wrong?: readonly string[]
}

const docker = (image: string, more: object = {}) => ({ type: 'DOCKER', docker: { image, ...more } })
const bridge = (containerPort: number, hostPort = 0) => ({
  network: 'BRIDGE',
  portMappings: [{ containerPort, hostPort, protocol: 'tcp' }],
})
const http = { protocol: 'HTTP', path: '/health', portIndex: 0, gracePeriodSeconds: 60, intervalSeconds: 10 }
const own = 'registry.acme.example:5000'
const hubImage = ['image-from-public-registry', 'docker-containerizer']

export const shapes: Readonly<Record<string, Shape>> = {
  'a first web server on a public agent': {
    definition: {
      id: '/hello',
      cmd: null,
      cpus: 1,
      mem: 32,
      disk: 0,
      instances: 1,
      container: docker('nginx', bridge(80, 80)),
      acceptedResourceRoles: ['slave_public'],
    },
    right: ['too-little-memory', 'single-instance', 'image-without-tag', 'no-health-check', ...hubImage],
  },
  'a web app behind marathon-lb': {
    definition: {
      id: '/shop/web',
      cpus: 0.1,
      mem: 65,
      instances: 3,
      container: docker('anna/shop-web', bridge(8080)),
      healthChecks: [{ ...http, intervalSeconds: 2, maxConsecutiveFailures: 10 }],
      labels: { HAPROXY_GROUP: 'external', HAPROXY_0_VHOST: 'shop.acme.example', HAPROXY_0_MODE: 'http' },
    },
    right: ['image-without-tag', ...hubImage],
  },
  'a script without a container': {
    definition: { id: '/files', cmd: 'python3 -m http.server $PORT0', cpus: 0.1, mem: 64, instances: 1, ports: [0] },
    right: ['single-instance', 'no-health-check'],
  },
  'a Java service with a heap as large as its memory': {
    definition: {
      id: '/billing/api',
      cpus: 0.5,
      mem: 1024,
      instances: 2,
      container: docker(`${own}/billing:4.1.0`),
      env: { JAVA_OPTS: '-Xms256m -Xmx1g' },
      uris: ['file:///etc/docker.tar.gz'],
      healthChecks: [http],
    },
    right: ['too-little-memory', 'docker-containerizer', 'old-field'],
  },
  'a database with a persistent volume': {
    definition: {
      id: '/db/postgres',
      cpus: 1,
      mem: 1024,
      instances: 1,
      env: { POSTGRES_PASSWORD: 'tulip-42' },
      container: {
        ...docker('postgres:latest'),
        volumes: [{ containerPath: 'pgdata', mode: 'RW', persistent: { size: 500 } }],
      },
      residency: { taskLostBehavior: 'WAIT_FOREVER' },
      healthChecks: [{ protocol: 'TCP', portIndex: 0 }],
      upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
    },
    right: ['secret-in-environment', 'image-latest', ...hubImage],
  },
  'a blog with an external volume and its password in an address': {
    definition: {
      id: '/blog',
      cpus: 0.5,
      mem: 512,
      instances: 1,
      env: { DB: 'mysql://blog:tulip@db.acme.example/blog' },
      container: {
        ...docker(`${own}/blog:7`, { parameters: [{ key: 'hostname', value: 'blog' }] }),
        volumes: [{ containerPath: '/data', mode: 'RW', external: { name: 'blog', provider: 'dvdi' } }],
      },
      healthChecks: [http],
    },
    // The volume names no driver.
    right: ['secret-in-environment', 'invalid-definition'],
  },
  'a monitoring agent on every node': {
    definition: {
      id: '/ops/collector',
      cpus: 0.1,
      mem: 128,
      instances: 12,
      constraints: [['hostname', 'UNIQUE']],
      container: {
        ...docker('metrics/collector:5.2'),
        volumes: [{ containerPath: '/var/run/docker.sock', hostPath: '/var/run/docker.sock', mode: 'RO' }],
      },
    },
    right: ['no-health-check', 'image-from-public-registry'],
  },
  'a build server that must not run twice': {
    definition: {
      id: '/ci/builds',
      cpus: 1,
      mem: 2048,
      instances: 1,
      container: docker(`${own}/ci:2.3`, bridge(8080)),
      healthChecks: [http],
      upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
    },
    right: ['docker-containerizer'],
  },
  'a container to log in to': {
    definition: { id: '/tools/client', cmd: 'sleep 100000', cpus: 0.5, mem: 256, container: docker('tools/kafka:1.0') },
    right: hubImage,
    wrong: ['no-health-check'],
  },
  'a pod with a sidecar': {
    definition: {
      id: '/shop/cart',
      scaling: { kind: 'fixed', instances: 2 },
      networks: [{ mode: 'host' }],
      containers: [
        {
          name: 'cart',
          resources: { cpus: 0.5, mem: 256 },
          endpoints: [{ name: 'web', hostPort: 0 }],
          image: { kind: 'DOCKER', id: `${own}/cart:1.9` },
          healthCheck: { http: { endpoint: 'web' } },
        },
        { name: 'logs', resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: 'tail -F log' } } },
      ],
    },
    right: ['too-little-memory'],
  },
  'a pod with a secret in a file': {
    definition: {
      id: '/vault-client',
      scaling: { kind: 'fixed', instances: 1 },
      secrets: { key: { source: '/team/key' } },
      environment: { TOKEN: { secret: 'key' } },
      volumes: [{ name: 'v', secret: 'key' }],
      containers: [{ name: 'main', resources: { cpus: 0.1, mem: 64 }, exec: { command: { shell: './run' } } }],
    },
    // No container mounts the volume.
    right: ['single-instance', 'no-health-check', 'depends-on-cluster', 'invalid-definition'],
  },
  'a template that is filled in before': {
    definition: {
      // biome-ignore lint/suspicious/noTemplateCurlyInString: a placeholder of another tool
      id: '/${STAGE}/orders',
      cpus: 0.2,
      mem: 256,
      instances: 2,
      // biome-ignore lint/suspicious/noTemplateCurlyInString: a placeholder of another tool
      env: { DB_PASSWORD: '${DB_PASSWORD}' },
      container: { type: 'MESOS', docker: { image: '{{registry}}/orders:{{tag}}' } },
      healthChecks: [http],
      constraints: [['rack', '$OPERATOR']],
    },
    right: [],
  },
  'fields one level too high': {
    definition: {
      id: '/registry',
      cpus: 0.5,
      mem: 256,
      instances: 2,
      container: docker('registry:2', bridge(5000)),
      volumes: [{ containerPath: '/certs', hostPath: '/etc/certs' }],
      forcePullImage: true,
      healthChecks: [http],
    },
    right: ['unknown-field', 'unknown-field', ...hubImage],
  },
  'an id in camel case': {
    definition: { id: '/sample/sampleApp', cmd: './run', mem: 128, instances: 2, healthChecks: [http] },
    right: ['invalid-id'],
  },
  'a number as an environment variable': {
    definition: { id: '/mail', cmd: './run', mem: 128, instances: 2, env: { SMTP_PORT: 25 }, healthChecks: [http] },
    right: ['invalid-value'],
  },
  'a search engine whose health check has no effect': {
    definition: {
      id: '/search',
      args: ['--cluster', 'main'],
      cpus: 1,
      mem: 4096,
      instances: 3,
      container: { type: 'MESOS', docker: { image: `${own}/elasticsearch:7.17` } },
      healthChecks: [{ ...http, maxConsecutiveFailures: 0 }],
    },
    right: ['useless-health-check'],
  },
  'a download from a colleague’s machine': {
    definition: {
      id: '/stream',
      cmd: 'java -jar stream.jar',
      mem: 512,
      instances: 2,
      healthChecks: [http],
      fetch: [{ uri: 'http://10.141.0.10:8000/stream.jar' }],
    },
    right: ['download-without-checksum', 'download-from-one-machine'],
  },
  'a demo that every deployment stops': {
    definition: {
      id: '/demo/ui',
      cmd: './ui',
      cpus: 0.1,
      mem: 16,
      instances: 1,
      upgradeStrategy: { minimumHealthCapacity: 0 },
      healthChecks: [{ ...http, intervalSeconds: 2, maxConsecutiveFailures: 3 }],
    },
    right: [
      'too-little-memory',
      'single-instance',
      'deployment-stops-everything',
      'impatient-health-check',
      'invalid-value',
    ],
  },
  'a GPU job': {
    definition: {
      id: '/ml/train',
      cmd: 'python3 train.py',
      cpus: 4,
      mem: 8192,
      gpus: 1,
      instances: 1,
      container: { type: 'MESOS', docker: { image: 'quay.io/ml/train:11' } },
      networks: [{ mode: 'host' }],
    },
    right: ['single-instance', 'no-health-check', 'image-from-public-registry'],
  },
  'a credential in an address': {
    definition: {
      id: '/report',
      cmd: './report',
      mem: 256,
      instances: 2,
      healthChecks: [http],
      fetch: [{ uri: 'https://files.acme.example/report.tgz?access_key=AKTULIP42' }],
    },
    right: ['credentials-in-url', 'download-can-change'],
  },
  'a service spread over racks': {
    definition: {
      id: '/geo/tiles',
      cpus: 0.5,
      mem: 768,
      instances: 6,
      constraints: [['rack', 'GROUP_BY', '3']],
      container: { type: 'MESOS', docker: { image: `${own}/tiles:2026-11` } },
      healthChecks: [http],
      upgradeStrategy: { minimumHealthCapacity: 0.85, maximumOverCapacity: 0.15 },
    },
    right: [],
  },
  'a command as health check': {
    definition: {
      id: '/cache',
      cpus: 0.5,
      mem: 512,
      instances: 2,
      container: docker(`${own}/cache@sha256:0f3a`),
      healthChecks: [{ protocol: 'COMMAND', command: { value: 'cache-cli ping | grep PONG' } }],
    },
    right: ['docker-containerizer'],
  },
  'a check that always succeeds': {
    definition: {
      id: '/batch',
      cmd: './batch',
      mem: 256,
      instances: 2,
      healthChecks: [{ protocol: 'COMMAND', command: { value: 'exit 0' } }],
    },
    right: ['useless-health-check'],
  },
  'a privileged network tool': {
    definition: {
      id: '/net/dns',
      cpus: 0.2,
      mem: 128,
      instances: 2,
      requirePorts: true,
      ports: [53],
      container: docker(`${own}/dns:3`, { privileged: true }),
      healthChecks: [{ protocol: 'TCP', port: 53 }],
    },
    right: [],
  },
  'a scheduler with a secret in the secret store': {
    definition: {
      id: '/data/scheduler',
      cmd: './scheduler',
      cpus: 1,
      mem: 1024,
      instances: 1,
      healthChecks: [http],
      env: { SERVICE_KEY: { secret: 'key' } },
      secrets: { key: { source: 'data/key' } },
      labels: { DCOS_PACKAGE_FRAMEWORK_NAME: 'data', MARATHON_SINGLE_INSTANCE_APP: 'true' },
    },
    // The label needs both parts of upgradeStrategy to be 0.
    right: ['depends-on-cluster', 'invalid-definition', 'invalid-definition'],
  },
}
