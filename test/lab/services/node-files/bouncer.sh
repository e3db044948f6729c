#!/bin/bash
# Stands in for the IAM: it creates an empty database where there is none, and serves nothing.
sql() { /opt/mesosphere/active/cockroach/bin/cockroach sql --insecure "--host=$(/opt/mesosphere/bin/detect_ip)" "$@"; }
until sql -e 'SELECT count(*) FROM iam.users' >/dev/null; do
    { echo 'CREATE DATABASE IF NOT EXISTS iam;'; cat /opt/mesosphere/active/bouncer/iam-schema.sql; } | sql --database=iam || sleep 1
done
# Only the first boot of a lab has this file.
users=/var/lib/dcos/bouncer/first-users.sql
if [ -e $users ]; then sql --database=iam <$users && rm $users || exit; fi
touch /run/dcos-bouncer/serving
exec sleep infinity
