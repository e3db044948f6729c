#!/bin/bash
# Stands for the program cockroach, which is too large for the lab's packages.
program=/opt/lab/cockroach/bin/cockroach
[ -e $program ] || { echo 'this lab has no CockroachDB: start it with --databases' >&2; exit 1; }
# It neither looks for updates nor reports its use or its crashes.
export COCKROACH_SKIP_ENABLING_DIAGNOSTIC_REPORTING=true
export COCKROACH_UPDATE_CHECK_URL= COCKROACH_USAGE_REPORT_URL= COCKROACH_CRASH_REPORTS=
[ "${1:-}" != dump ] || exec /opt/lab/bin/node /opt/lab/repo/test/lab/services/cockroach-dump.ts $program "$@"
exec $program "$@"
