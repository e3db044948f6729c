#!/bin/bash
# Simulated by the dcosctl lab: installs DC/OS on a node. Options, refusals and order: dcos/dcos gen/build_deploy/bash.py.
# Not simulated: the checks of Docker, SELinux, ports and file systems, and the restart of Docker.
# Of its text, only what dcosctl parses is kept: the next line, the options, FAIL, and how setup-flags are written.
#   dcos image commit: {{ commit }}
# Made at {{ time }}.
set -euo pipefail
root=/opt/mesosphere
systemd=/etc/systemd/system
fail() { echo "$*"; exit 1; }

checks=true installs=true block='' role=''
for argument; do
    case $argument in
        -d | --disable-preflight) checks=false ;;
        -p | --preflight-only) installs=false ;;
        --no-block-dcos-setup) block=--no-block ;;
        -*) fail "unknown option $argument" ;;
        *) role=$argument ;;
    esac
done
[ "$(id -u)" = 0 ] || fail 'only root can install a node'
[ -n "$role" ] || fail 'name the role of this node'

if $checks; then
    echo 'preflight'
    if [ -d $systemd/dcos.target.wants ] || [ -n "$(ls -A $root 2>/dev/null)" ]; then
        fail 'no DC/OS here yet: FAIL'
    fi
    passed=true
    for program in xz curl bash tar systemd-notify; do
        if command -v $program >/dev/null; then result=PASS; else result=FAIL passed=false; fi
        echo "the program $program is there: $result"
    done
    case $role in master | slave | slave_public) ;; *) echo "$role is a role: FAIL"; passed=false ;; esac
    $passed || fail 'nothing was installed'
fi
$installs || exit 0

echo "$(date -u +%FT%TZ) $role" >>/var/lib/lab/install-executions
echo 'writing the role and the setup flags'
mkdir -p /etc/mesosphere/{roles,setup-flags}
: >"/etc/mesosphere/roles/$role"
cat <<'END' >"/etc/mesosphere/setup-flags/repository-url"
{{ url }}

END
cat <<'END' >"/etc/mesosphere/setup-flags/cluster-package-list"
{{ package_list }}

END

echo 'starting the setup unit'
echo '{{ target_unit }}' >$systemd/dcos.target
echo '{{ download_unit }}' >$systemd/dcos-download.service
echo '{{ setup_unit }}' >$systemd/dcos-setup.service
ln -sf $systemd/dcos-setup.service $systemd/multi-user.target.wants/
systemctl restart systemd-journald
systemctl daemon-reload
# In place of dcos-download.service and its archive. Like that, it does nothing beside old packages.
if [ ! -e $root/active ]; then
    mkdir -p $root
    curl -fsS '{{ url }}/packages/pkgpanda/{{ pkgpanda }}.tar.xz' | tar -xJ -C $root ./bin
    mkdir $root/active
    touch $root/environment $root/bootstrap
fi
systemctl start $block dcos-setup
