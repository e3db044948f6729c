// Simulated mesos-executor, mesos-default-executor and mesos-docker-executor: runs one shell command for a real agent, and outlives that agent's restarts.
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { isObject, type Json, type JsonObject, listAt, numberAt, objectAt, textAt } from '../services/json.ts'
import { followHealth } from './health-checks.ts'
import { call, eventsIn } from './http-api.ts'
import { signalTree } from './process-tree.ts'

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
let kill = (_policy?: Json): void => process.exit()
/** Only a framework with this capability is told that a task is ending. */
let knowsTaskKilling = false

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

/** Runs a task's `check` for as long as the task runs, and reports each change. */
async function followReadiness(task: JsonObject, signal: AbortSignal): Promise<void> {
  const script = textAt(objectAt(objectAt(task.check, 'command'), 'command'), 'value')
  await sleep(numberAt(task.check, 'delay_seconds') * 1000)

  let lastCode: number | undefined
  while (!signal.aborted) {
    const code = Number((await once(spawn('/bin/sh', ['-c', script]), 'exit'))[0])
    if (code !== lastCode && !signal.aborted)
      await report(task, 'TASK_RUNNING', {
        check_status: { type: 'COMMAND', command: { exit_code: code } },
        reason: 'REASON_TASK_CHECK_STATUS_UPDATED',
      })
    lastCode = code
    await sleep(numberAt(task.check, 'interval_seconds') * 1000)
  }
}

/** Without a kill policy, a task gets what is left of the 5 s in which its executor must shut down. */
function getGraceMs(policy: Json | undefined): number {
  const { nanoseconds = 3e9 } = objectAt(policy, 'grace_period')
  return Number(nanoseconds) / 1e6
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
  const checks = new AbortController()
  let isKilled = false
  let isUnhealthy = false

  // A drain brings a kill policy of its own, which may shorten the wait of an earlier kill.
  kill = policy => {
    checks.abort()
    if (!isKilled && knowsTaskKilling) void report(task, 'TASK_KILLING')
    if (containerName) spawn(docker, ['stop', '-t', '0', containerName])
    else if (!isKilled) signalTree(child, 'SIGTERM')
    if (!containerName) setTimeout(() => signalTree(child, 'SIGKILL'), getGraceMs(policy ?? task.kill_policy))
    isKilled = true
  }

  const unchecked = task.check ? { check_status: { type: 'COMMAND', command: {} } } : {}
  await report(task, 'TASK_STARTING', unchecked)
  if (!isKilled) await report(task, 'TASK_RUNNING', unchecked)
  if (task.check) void followReadiness(task, checks.signal)
  if (task.health_check)
    void followHealth(objectAt(task, 'health_check'), {
      host: agent?.split(':')[0] ?? '',
      env,
      signal: checks.signal,
      report: healthy => report(task, 'TASK_RUNNING', { healthy, reason: 'REASON_TASK_HEALTH_CHECK_STATUS_UPDATED' }),
      giveUp: () => {
        isUnhealthy = true
        kill()
      },
    })

  await ended
  checks.abort()
  kill = () => undefined
  const byItself = child.exitCode === 0 ? 'TASK_FINISHED' : 'TASK_FAILED'
  await report(task, isKilled ? 'TASK_KILLED' : byItself, isUnhealthy ? { healthy: false } : {})
  while (unacknowledged.size > 0) await sleep(100)
  process.exit()
}

function receive(event: Json): void {
  const type = textAt(event, 'type')
  if (type === 'SUBSCRIBED') {
    const capabilities = listAt(objectAt(objectAt(event, 'subscribed'), 'framework_info'), 'capabilities')
    knowsTaskKilling = capabilities.some(each => textAt(each, 'type') === 'TASK_KILLING_STATE')
  }
  if (type === 'LAUNCH') void run(objectAt(objectAt(event, 'launch'), 'task'))
  // The lab's pods have one task that runs.
  const [ofPod] = listAt(objectAt(objectAt(event, 'launch_group'), 'task_group'), 'tasks').filter(isObject)
  if (ofPod) void run(ofPod)
  if (type === 'KILL' || type === 'SHUTDOWN') kill(objectAt(event, 'kill').kill_policy)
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
