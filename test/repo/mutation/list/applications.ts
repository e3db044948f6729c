// Guards of the applications whose data a restore touches.
import type { Mutation } from '../mutation.ts'

const mutation = (
  name: string,
  rule: string,
  file: string,
  find: string,
  replace: string,
  test = 'kafka',
): Mutation => ({
  name: `applications/${name}`,
  rule,
  file: file.startsWith('src/') ? file : `src/operations/restore/applications/${file}`,
  find,
  replace,
  tests: [`test/unit/operations/restore/applications/${test}.test.ts`],
})

export const applicationMutations: readonly Mutation[] = [
  mutation('running', 'Running servers refuse a restore.', 'assess.ts', 'if (running.length === 0)', 'if (true)'),
  mutation('asks', 'After a total loss, the operator is asked.', 'assess.ts', 'if (unseen.length === 0)', 'if (true)'),
  mutation(
    'stale-leader',
    'Only the most complete replicas are in sync.',
    'kafka/topic.ts',
    'findMostCompleteReplicas(copies)',
    'copies',
  ),
  mutation(
    'missing-replicas',
    'A list that lacks a replica needs an acceptance.',
    'kafka/topics.ts',
    'partial.length > 0 &&',
    'false &&',
  ),
  mutation(
    'old-list',
    'An old list of replicas is refused.',
    'kafka/replica-report.ts',
    'if (!old) return',
    'if (true) return',
  ),
  mutation(
    'retention',
    'A shorter retention needs an acceptance.',
    'kafka/settings.ts',
    'shorter.length > 0 &&',
    'false &&',
  ),
  mutation(
    'settings-first',
    'A topic does not come back without its settings.',
    'kafka/settings.ts',
    'if (topics.length === 0) return []',
    'if (true) return []',
  ),
  mutation(
    'other-cluster',
    'A backup on which the listed brokers would not start is refused.',
    'kafka.ts',
    'if (ids.length === 0 ||',
    'if (true ||',
  ),
  mutation(
    'has-run',
    'A plan is void once Kafka has run.',
    'applications-stopped.ts',
    '!planned.values.includes(value)',
    'false',
    'restore-kafka',
  ),
  mutation(
    'merge',
    'A merge also moves the numbers forward.',
    'src/operations/restore/subtree/compare.ts',
    "!== 'merge' || wanted.isEdited",
    "!== 'merge'",
    'restore-kafka',
  ),
]
