#!/bin/bash
# Simulated: DC/OS' wrapper of Mesos. It takes the fault domain from a script, if there is one, and becomes its arguments.
detector=/opt/mesosphere/bin/detect_fault_domain
if [ -x $detector ]; then
    MESOS_DOMAIN=$($detector)
    export MESOS_DOMAIN
fi
exec "$@"
