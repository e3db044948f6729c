#!/bin/bash
# Asks CockroachDB for one copy of everything on each master. As in DC/OS, a failure is ignored (dcos/dcos packages/cockroach/extra).
sql() { /opt/mesosphere/active/cockroach/bin/cockroach sql --insecure "--host=$(/opt/mesosphere/bin/detect_ip)"; }
copies=$(cat /opt/mesosphere/etc/master_count)
{
    for zone in 'RANGE default' 'DATABASE system' 'TABLE system.public.jobs' 'RANGE meta' 'RANGE system' 'RANGE liveness'; do
        echo "ALTER $zone CONFIGURE ZONE USING num_replicas = $copies;"
    done
    # The least that it accepts. DC/OS leaves it at five minutes.
    echo "SET CLUSTER SETTING server.time_until_store_dead = '75s';"
} | sql || true
