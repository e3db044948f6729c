// Scripts avoid the calls that uutils, the coreutils of Ubuntu 25.10 and newer, answers differently from GNU's.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')
const lines = globSync('src/**/*.{sh,ts}', { cwd: root }).flatMap(file =>
  readFileSync(join(root, file), 'utf8')
    .split('\n')
    .filter(text => !/^\s*(#|\/\/|\/?\*)/.test(text))
    .map(text => ({ file, text })),
)

const rules = [
  { rule: 'date ignores the width of %N: divide %s%N', call: /%[-_0-9]+N/, example: 'date +%s%3N' },
  { rule: "an older env takes its program's -S", call: /\benv [^']* -S/, example: 'env LC_ALL=C sudo -S true' },
  { rule: 'df has no -m: use -k', call: /\bdf( -\w+)* -[a-zA-Z]*m/, example: 'df -Pm /' },
  {
    rule: "the program test ignores a user's further groups: use the shell's",
    call: /(\$as\w*|asService|\$enter|-exec|env|sudo|timeout \S+) (test|\[) (.* )?(-[rwx] |"?\$test)/,
    example: '$as test -d "$1" -a -w "$1"',
  },
  {
    rule: 'timeout sends KILL only to its own child: use timeoutGroup or runLimited',
    call: /\btimeout (-k|-s|--kill-after|--signal)/,
    example: 'timeout -s KILL 3 detect_ip',
    except: [
      // It kills the group itself.
      'src/cluster/dcos/scripts/run-limited.sh',
      // Their programs start no others, or only such as end at TERM.
      'src/backup/objects/scripts/stop-and-copy.sh',
      'src/backup/verify/scripts/load-etcd-snapshot.sh',
      'src/cluster/dcos/scripts/etcdctl.sh',
      'src/operations/restore/swap/scripts/swap.sh',
    ],
  },
]

test.each(rules)('$rule', ({ call, example, except = [] }) => {
  expect(example).toMatch(call)
  expect(lines.filter(({ file, text }) => call.test(text) && !except.includes(file))).toEqual([])
})
