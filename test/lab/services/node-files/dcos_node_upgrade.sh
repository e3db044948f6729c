#!/bin/bash
# Simulated by the dcosctl lab: upgrades a node. Options, refusals, order and defects are those of the script
# that DC/OS 2.2 generates (dcos/dcos dcos_installer/upgrade.py). Of its text, only what dcosctl parses is kept:
# the next line, the words before the two versions, and the two calls of pkgpanda.
#   dcos image commit: {{ commit }}
# Made at {{ time }}.
set -euo pipefail
root=/opt/mesosphere
from={{ from }} to={{ to }}
fail() { echo "$*"; exit 1; }

. $root/environment.export
[ ! -e /var/lib/lab/faults/script-does-nothing ] || exit 0

checks=true loud=false
# A word without a dash is never consumed, so the script spins for ever, as the original does.
until [ $# -eq 0 ]; do
    case $1 in
        --skip-checks) checks=false; shift ;;
        -v | --verbose) loud=true; shift ;;
        -*) fail "unknown option $1" >&2 ;;
    esac
done
[ "$(id -u)" = 0 ] || fail 'only root can upgrade a node' >&2

installed=$(awk -F '"' '/version/ { print $4 }' $root/etc/dcos-version.json)
[ "$installed" = "$from" ] || fail "Expecting to upgrade DC/OS from {{ from }} to {{ to }}. This node has $installed."

# Both kinds go into one call. The runner takes `cluster` for an unknown check, and exits with 0.
check_before() {
    if [ -f $root/bin/dcos-check-runner ]; then $root/bin/dcos-check-runner check node-poststart cluster
    elif [ -f $root/etc/dcos-diagnostics-runner-config.json ]; then $root/bin/dcos-diagnostics check node-poststart cluster
    fi
}
if $checks; then
    report=$(check_before 2>&1) || { echo "$report" >&2; fail 'the checks failed before the upgrade'; }
fi

roles=()
for each in master slave slave_public; do [ ! -e /etc/mesosphere/roles/$each ] || roles+=("$each"); done
[ ${#roles[@]} -eq 1 ] || fail "a node needs exactly one role, and this one has ${#roles[@]}"

# Tests count these lines, to find a node that was upgraded twice.
mkdir -p /var/lib/lab
echo "$(date -u +%FT%TZ) $from $to" >>/var/lib/lab/upgrade-executions

echo "Upgrading DC/OS to $to on this ${roles[0]} (simulated)"
exec 3>&1
$loud || exec 3>/dev/null
pkgpanda fetch --repository-url={{ url }} {{ packages }} >&3
pkgpanda activate {{ packages }} >&3
$checks || exit 0

# The runner gets `&&` as a word, so this proves nothing either. The original for 1.11 does check.
runner=$root/bin/dcos-check-runner
[ -f $runner ] || runner=$root/bin/dcos-diagnostics
for _ in {0..300}; do
    if report=$($runner check node-poststart '&&' $runner check cluster 2>&1); then exit 0; fi
    sleep 1
done
echo "$report" >&2
fail 'the checks failed after the upgrade'
