// The page of the JSON that scripts may rely on. The types come from the code, and a field that it lacks is an error.
import { type AnswerSource, type DescribeField, withJsonTypes } from './json-types.ts'
import { code, formatPage, formatTable } from './markdown.ts'

interface Answer {
  readonly title: string
  readonly source: AnswerSource
  readonly intro?: string
  /** The meaning of each field, by its path. */
  readonly fields: Readonly<Record<string, string>>
}

const cluster = { 'cluster.name': 'the name in the cluster file', 'cluster.id': "the cluster's id" }

const causes = {
  'causes[].says': 'a cause of the trouble, in words',
  'causes[].nodes[]': 'the nodes that it concerns',
  'causes[].next[]': 'what to do about it',
}

const runResult = {
  run: "the run's name",
  status: 'how it has ended',
  'checkWarnings[].part': 'a check that has passed only with a warning',
  'checkWarnings[].warning': 'that warning',
  'warnings[].part': 'an optional step that has failed',
  'warnings[].error': 'why it has failed',
}

const webhook = {
  format: 'always 1',
  text: 'the message for a chat',
  ...cluster,
  host: 'the control host',
}

const answers: readonly Answer[] = [
  {
    title: 'check',
    source: ['commands/check.ts'],
    fields: {
      ...cluster,
      healthy: 'false if the command fails',
      'checks[].id': 'the [name of the check](checks.md)',
      'checks[].healthy': 'whether it has passed',
      'checks[].unknown': 'true if it got no answer',
      'checks[].severity': 'how serious its failure is',
      'checks[].saw': 'what it observed',
      'checks[].wanted': 'what it expected',
      'checks[].next[]': 'what to do about it',
      ...causes,
      ready: 'with `--before`: whether the run could start',
    },
  },
  {
    title: 'status',
    source: ['commands/status.ts'],
    intro:
      'A fact that dcosctl could not find out has `trouble`, with the reason, in place of `value`. DC/OS has `masters`, `agents` and `apps`, and an ensemble has `members`.',
    fields: {
      ...cluster,
      'masters[].name': 'a master',
      'masters[].leads[]': 'the services that it is known to lead',
      'masters[].zookeeper.trouble': 'why its ZooKeeper gave no role',
      'masters[].mesos.trouble': 'the same for its Mesos',
      'masters[].marathon.trouble': 'the same for its Marathon',
      'masters[].version.value': 'its version of DC/OS',
      'masters[].version.trouble': 'why that is unknown',
      'members[].name': 'a member',
      'members[].server.value.mode': 'its role, as ZooKeeper names it',
      'members[].server.value.version': 'its version of ZooKeeper, or null if it names none',
      'members[].server.trouble': 'why it gave no role',
      'agents.value.active': 'the number of active agents',
      'agents.value.unreachable': 'the agents that Mesos has lost',
      'agents.trouble': 'why the agents are unknown',
      'apps.value.all': 'the number of apps',
      'apps.value.unhealthy[]': 'the ids of unhealthy apps',
      'apps.trouble': 'why the apps are unknown',
      'backup.value.newest': 'the newest good backup, or null',
      'backup.value.newest.backup': 'its name',
      'backup.value.newest.finished': 'when it ended',
      'backup.value.passedOver[].backup': 'newer backups that are not good',
      'backup.trouble': 'why the store could not be read',
      'lock.value': 'the run that holds the lock, in words, or null',
      'lock.trouble': 'why that is unknown',
      'checks.value.failed[].id': 'the basic checks that fail or get no answer, also during a run',
      'checks.trouble': 'why the checks could not run',
      ...causes,
    },
  },
  {
    title: 'backup',
    source: ['commands/backup/index.ts'],
    fields: {
      run: "the backup's name",
      status: 'how it has ended',
      'backupWarnings[]': 'what you should know about this backup',
    },
  },
  {
    title: 'backup list',
    source: ['commands/backup/list.ts'],
    fields: {
      store: 'the store that was listed',
      'whole[].backup': 'the name of each backup that has a manifest, oldest first',
      'whole[].started': 'when it began',
      'whole[].finished': 'when it ended',
      'whole[].objects[].name': 'its objects',
      'whole[].objects[].bytes': 'their sizes in the store',
      'restorable[].backup': 'the same backups',
      'restorable[].isGood': 'whether it counts as a good backup',
      'restorable[].problem.why': 'why it does not',
      'restorable[].restores[].what': 'a value of `restore --only`',
      'restorable[].restores[].can': 'whether this backup can restore that',
      'damaged[].backup': "backups whose manifest can't be read",
      'copies[].name': 'another store',
      'copies[].missing[]': 'the backups that it lacks',
      'copies[].unknown': 'in place of `missing`: why that store could not be read',
    },
  },
  {
    title: 'backup verify',
    source: ['commands/backup/verify.ts'],
    intro: 'With `--all`, each item of `backups` has the fields of one backup.',
    fields: {
      backup: "the backup's name",
      well: 'whether it has passed',
      reached: 'the highest level that has passed',
      'signed.by': 'who has signed it',
      'findings[].object': 'a damaged object',
      'findings[].fault': 'what is wrong with it',
      backups: 'with `--all`: the result for each backup',
      'unreadable[].backup': 'with `--all`: a backup that `backups` lacks, because it could not be read',
      'unreadable[].why': 'the reason',
      'archived[]': 'with `--all`: those that it lacks because they are archived',
      left: 'with `--all`: how many it lacks because the time of `--within` was over',
      copies: 'the result for each other store',
      'copies[].error.what': 'in place of that result: why there is none',
      'error.what': 'why the command fails, if it does',
    },
  },
  {
    title: 'A plan',
    source: ['commands/upgrade/index.ts'],
    intro: 'A command that makes a run prints this with `--plan --json`. `backup prune` has it below `plan`.',
    fields: {
      title: 'what the run does, in one line',
      ...cluster,
      'notes[].text': 'what you should know',
      'notes[].topic': 'its row in the summary, if it has one',
      'notes[].items[]': 'the list that belongs to it',
      'notes[].args[]': 'the command that it leads to, each word as you would type it',
      'stages[].title': 'its stages, in their order',
      'accepted[].what': 'a [risk](acceptances.md) that was accepted',
      'accepted[].by': 'who accepted it',
      'accepted[].reason': 'why',
      'obstacles[].says': "why the run can't start now",
    },
  },
  {
    title: "A run's result",
    source: ['commands/run/resume.ts'],
    intro: 'A command that has started or resumed a run prints this.',
    fields: {
      ...runResult,
      'stop.part': 'the id of the step or check at which it has paused',
      'stop.reason': 'why',
      'dropped[]': 'the nodes that it has left out',
    },
  },
  {
    title: 'An error',
    source: ['src/base/errors.ts', 'toErrorJson'],
    intro:
      'A command that has no other answer prints this. It then has none of the fields above, so test the exit code first.',
    fields: {
      'error.code': 'the [name of the exit code](exit-codes.md)',
      'error.exit': 'the exit code',
      'error.what': 'what happened',
      'error.state': 'the state that things are in',
      'error.next[]': 'what to do',
    },
  },
  {
    title: 'The webhook, about a backup',
    source: ['src/runs/notify/message.ts', 'buildWebhookMessage'],
    intro: 'The event `start` has only the fields up to `started`. So has `test`, which `backup notify` sends.',
    fields: {
      event: 'what has happened',
      ...webhook,
      started: 'when the backup began',
      ended: 'when it ended',
      seconds: 'how long it took',
      exit: 'its exit code',
      code: '`DONE`, or the [name of the exit code](exit-codes.md)',
      what: 'what happened',
      state: 'the state that things are in',
      'next[]': 'what to do',
      'backupWarnings[]': 'what you should know about this backup',
      newestGood: 'the newest good backup: null if there is none, and missing if that is unknown',
      'newestGood.backup': 'its name',
      'newestGood.finished': 'when it ended',
      newestGoodTrouble: 'why `newestGood` is missing',
    },
  },
  {
    title: "The webhook, about a schedule's upkeep",
    source: ['src/runs/notify/message.ts', 'buildUpkeepMessage'],
    fields: {
      event: '`prune-failed` or `verify-failed`',
      ...webhook,
      exit: 'the exit code that `backup prune` or `backup verify` would have had',
      'next[]': 'what to do',
    },
  },
  {
    title: 'The webhook, about another run',
    source: ['src/runs/notify/message.ts', 'buildRunMessage'],
    fields: {
      event: '`run-paused` or `run-ended`',
      ...webhook,
      run: "the run's name",
      status: 'how it has ended',
      exit: 'its exit code',
      'next[]': 'what to do',
    },
  },
]

export function listFieldsOfAnswer(title: string): readonly string[] {
  const answer = answers.find(candidate => candidate.title === title)
  if (!answer) throw new Error(`The manual promises no answer "${title}"`)
  return Object.keys(answer.fields)
}

export const listPromisedFields = (): readonly string[] =>
  answers.flatMap(({ title, fields }) => Object.keys(fields).map(path => `${title}: ${path}`))

/** Longer lists of words have a page of their own. */
const maxListedWords = 8

function formatAnswer({ title, source, intro, fields }: Answer, describeField: DescribeField): readonly string[] {
  const rows = Object.entries(fields).map(([path, meaning]) => {
    const types = describeField(source, path)
    if (types.length === 0) throw new Error(`${title} no longer has ${path}, which the manual promises`)
    const isOpen = types.length > maxListedWords || types.includes('string')
    const shown = new Set(
      types.map(type => (type.startsWith('"') ? (isOpen ? 'string' : code(JSON.parse(type))) : type)),
    )
    return [code(path), [...shown].join(', '), meaning]
  })
  return [`## ${title}`, ...(intro ? [intro] : []), formatTable(['field', 'type', 'meaning'], rows)]
}

export const formatJsonPage = (): string =>
  formatPage(
    'JSON',
    'Your scripts can rely on these fields of `--json` and of the webhook. Other fields may change in any release, and so may the wording of texts. A release may add fields, and values to a list of values.',
    '`[]` stands for each item of a list. A field is left out where it does not apply. Where it is unknown, another field has the reason. Times are ISO 8601 in UTC.',
    ...withJsonTypes(describeField => answers.flatMap(answer => formatAnswer(answer, describeField))),
  )
