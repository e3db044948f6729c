#!/bin/bash
# variant: None
#
# SIMULATED installer of the dcosctl lab, after dcos/dcos gen/build_deploy/bash/dcos_generate_config.sh.in.
# Where the real one runs a container, this runs installer-container.ts.
set -euo pipefail

docker version &>/dev/null || { echo 'the installer needs a Docker that answers' >&2; exit 1; }

# Whatever it is asked, it writes into the current folder and ends the certificate service.
image=dcos-genconf.simulated.tar
if [ ! -f $image ]; then
    tail -n 1 "$0" >$image
    echo $image
fi
[ -d genconf/state ] || mkdir -p genconf/state
for pid in $(pidof dcos-bootstrap-ca); do kill "$pid"; done

{{ container }} $image "$@"

[ -d genconf/ca ] || exit 0
echo 'the certificate service is started again'
genconf/bin/dcos-bootstrap-ca -d genconf/ca/ serve </dev/null &>/dev/null &
exit 0
#EOF#
