#!/bin/bash
# Stands in for the IAM: it creates an empty database where there is none, and serves nothing.
sql() { /opt/mesosphere/active/cockroach/bin/cockroach sql --insecure "--host=$(/opt/mesosphere/bin/detect_ip)" "$@"; }
until sql -e 'SHOW TABLES FROM iam' >/dev/null; do
    { echo 'CREATE DATABASE iam;'; cat /opt/mesosphere/active/bouncer/iam-schema.sql; } | sql --database=iam || sleep 1
done
touch /run/dcos-bouncer/serving
exec sleep infinity
