#!/bin/bash
# Asks CockroachDB for one copy of everything on each master. As in DC/OS, a failure is ignored (dcos/dcos packages/cockroach/extra).
copies=$(cat /opt/mesosphere/etc/master_count)
for zone in 'RANGE default' 'DATABASE system' 'TABLE system.public.jobs' 'RANGE meta' 'RANGE system' 'RANGE liveness'; do
    /opt/mesosphere/active/cockroach/bin/cockroach sql --insecure "--host=$(/opt/mesosphere/bin/detect_ip)" \
        -e "ALTER $zone CONFIGURE ZONE USING num_replicas = $copies"
done
exit 0
