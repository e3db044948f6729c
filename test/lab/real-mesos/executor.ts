// Simulated mesos-executor, mesos-default-executor and mesos-docker-executor: runs one shell command for a real agent, and outlives that agent's restarts.
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { isObject, type Json, type JsonObject, listAt, numberAt, objectAt, textAt } from '../services/json.ts'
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

/** Follows a task's check for as long as the task runs, and reports each change. */
async function follow<T>(check: Json, signal: AbortSignal, look: () => Promise<T>, tell: (result: T) => unknown) {
  await sleep(numberAt(check, 'delay_seconds') * 1000)
  for (let last: T | undefined; !signal.aborted; await sleep(numberAt(check, 'interval_seconds') * 1000)) {
    const result = await look()
    if (result !== last && !signal.aborted) await tell(result)
    last = result
  }
}

/** Only a check by HTTP is run. Like that, any other has no result before its delay. */
function followHealth(task: JsonObject, signal: AbortSignal): Promise<void> {
  const { port, path } = objectAt(task.health_check, 'http')
  const ask = () => fetch(`http://${agent?.split(':')[0]}:${port}${path}`).then(({ status }) => status < 400)
  let isInGracePeriod = true
  return follow(
    objectAt(task, 'health_check'),
    signal,
    async () => !port || ask().catch(() => false),
    healthy => {
      isInGracePeriod &&= !healthy
      const reason = 'REASON_TASK_HEALTH_CHECK_STATUS_UPDATED'
      return isInGracePeriod || report(task, 'TASK_RUNNING', { healthy, reason })
    },
  )
}

function followReadiness(task: JsonObject, signal: AbortSignal): Promise<void> {
  const script = textAt(objectAt(objectAt(task.check, 'command'), 'command'), 'value')
  return follow(
    objectAt(task, 'check'),
    signal,
    async () => Number((await once(spawn('/bin/sh', ['-c', script]), 'exit'))[0]),
    exit_code =>
      report(task, 'TASK_RUNNING', {
        check_status: { type: 'COMMAND', command: { exit_code } },
        reason: 'REASON_TASK_CHECK_STATUS_UPDATED',
      }),
  )
}

async function run(task: JsonObject): Promise<never> {
  if (containerName) await pretendToBeLibprocess()
  const command = ['-c', textAt(objectAt(task, 'command'), 'value')]
  const variables = listAt(objectAt(task.command, 'environment'), 'variables')
  const env = {
    ...process.env,
    ...Object.fromEntries(variables.map(each => [textAt(each, 'name'), textAt(each, 'value')])),
  }
  const child = containerName
    ? spawn(docker, ['run', ...listDockerArguments(task, containerName), ...command], { stdio: 'inherit' })
    : spawn('/bin/sh', command, { stdio: 'inherit', env })
  const ended = once(child, 'exit')
  let isKilled = false
  kill = () => {
    isKilled = true
    if (containerName) spawn(docker, ['stop', '-t', '0', containerName])
    else child.kill()
  }
  const unchecked = task.check ? { check_status: { type: 'COMMAND', command: {} } } : {}
  await report(task, 'TASK_STARTING', unchecked)
  await report(task, 'TASK_RUNNING', unchecked)
  const checks = new AbortController()
  if (task.health_check) void followHealth(task, checks.signal)
  if (task.check) void followReadiness(task, checks.signal)
  await ended
  checks.abort()
  const byItself = child.exitCode === 0 ? 'TASK_FINISHED' : 'TASK_FAILED'
  await report(task, isKilled ? 'TASK_KILLED' : byItself)
  while (unacknowledged.size > 0) await sleep(100)
  process.exit()
}

function receive(event: Json): void {
  const type = textAt(event, 'type')
  if (type === 'LAUNCH') void run(objectAt(objectAt(event, 'launch'), 'task'))
  // The lab's pods have one task that runs.
  const [ofPod] = listAt(objectAt(objectAt(event, 'launch_group'), 'task_group'), 'tasks').filter(isObject)
  if (ofPod) void run(ofPod)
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
