// Simulated mesos-executor and mesos-docker-executor: runs one shell command for a real agent, and outlives that agent's restarts.
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Json, type JsonObject, listAt, numberAt, objectAt, textAt } from '../services/json.ts'
import { call, eventsIn } from './http-api.ts'

const {
  MESOS_AGENT_ENDPOINT: agent,
  MESOS_FRAMEWORK_ID: framework = '',
  MESOS_EXECUTOR_ID: executor = '',
} = process.env

const send = (body: JsonObject) =>
  call(`http://${agent}/api/v1/executor`, {
    framework_id: { value: framework },
    executor_id: { value: executor },
    ...body,
  })

/** By their uuid. They are sent again with each subscription. */
const unacknowledged = new Map<string, JsonObject>()
let kill = (): void => process.exit()

async function report(task: JsonObject, state: string, more: JsonObject = {}): Promise<void> {
  // An agent drops updates whose uuid is not of version 4, and crashes at its next start.
  const uuid = Buffer.from(randomUUID().replaceAll('-', ''), 'hex').toString('base64')
  const status = {
    task_id: objectAt(task, 'task_id'),
    state,
    uuid,
    source: 'SOURCE_EXECUTOR',
    timestamp: Date.now() / 1000,
    ...more,
  }
  unacknowledged.set(uuid, { status })
  await send({ type: 'UPDATE', update: { status } }).catch(console.error)
}

const getFlag = (name: string) => process.argv.find(word => word.startsWith(`--${name}=`))?.replace(/^[^=]*=/, '')
const containerName = getFlag('container')
const docker = '/usr/bin/docker'

/** As Docker::RunOptions::create in apache/mesos src/docker/docker.cpp, without limits. */
function listDockerArguments(task: JsonObject, name: string): readonly string[] {
  const settings = objectAt(objectAt(task, 'container'), 'docker')
  return [
    ...['-e', `MESOS_SANDBOX=${getFlag('mapped_directory')}`, '-e', `MESOS_CONTAINER_NAME=${name}`],
    ...[
      '-v',
      `${getFlag('sandbox_directory')}:${getFlag('mapped_directory')}`,
      '--net',
      'host',
      '--entrypoint',
      '/bin/sh',
    ],
    ...listAt(settings, 'parameters').map(parameter => `--${textAt(parameter, 'key')}=${textAt(parameter, 'value')}`),
    ...['--name', name, textAt(settings, 'image')],
  ]
}

/**
 * The real one is a libprocess program. A restarted agent ends a container unless it can connect to that address
 * (DockerContainerizerProcess::_recover in apache/mesos src/slave/containerizer/docker.cpp).
 */
async function pretendToBeLibprocess(): Promise<void> {
  const server = createServer(socket => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const runFolder = getFlag('sandbox_directory')?.replace('/slaves/', '/meta/slaves/')
  const { port } = server.address() as AddressInfo
  writeFileSync(`${runFolder}/pids/libprocess.pid`, `executor(1)@127.0.0.1:${port}`)
}

async function run(task: JsonObject): Promise<never> {
  if (containerName) await pretendToBeLibprocess()
  const command = ['-c', textAt(objectAt(task, 'command'), 'value')]
  const child = containerName
    ? spawn(docker, ['run', ...listDockerArguments(task, containerName), ...command], { stdio: 'inherit' })
    : spawn('/bin/sh', command, { stdio: 'inherit' })
  const ended = once(child, 'exit')
  let isKilled = false
  kill = () => {
    isKilled = true
    if (containerName) spawn(docker, ['stop', '-t', '0', containerName])
    else child.kill()
  }
  await report(task, 'TASK_STARTING')
  await report(task, 'TASK_RUNNING')
  // No check is run. A real one has no result before its delay either.
  const passCheck = () =>
    report(task, 'TASK_RUNNING', { healthy: true, reason: 'REASON_TASK_HEALTH_CHECK_STATUS_UPDATED' })
  const check = task.health_check
    ? setTimeout(passCheck, numberAt(task.health_check, 'delay_seconds') * 1000)
    : undefined
  await ended
  clearTimeout(check)
  const byItself = child.exitCode === 0 ? 'TASK_FINISHED' : 'TASK_FAILED'
  await report(task, isKilled ? 'TASK_KILLED' : byItself)
  while (unacknowledged.size > 0) await sleep(100)
  process.exit()
}

function receive(event: Json): void {
  const type = textAt(event, 'type')
  if (type === 'LAUNCH') void run(objectAt(objectAt(event, 'launch'), 'task'))
  if (type === 'KILL' || type === 'SHUTDOWN') kill()
  if (type === 'SHUTDOWN') setTimeout(() => process.exit(), 1000)
  if (type === 'ACKNOWLEDGED') unacknowledged.delete(textAt(objectAt(event, 'acknowledged'), 'uuid'))
}

for (;;) {
  try {
    const events = await send({
      type: 'SUBSCRIBE',
      subscribe: { unacknowledged_updates: [...unacknowledged.values()] },
    })
    for await (const event of eventsIn(events)) receive(event)
  } catch (error) {
    console.error(`not subscribed: ${error}`)
  }
  await sleep(500)
}
