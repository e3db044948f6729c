#!/bin/bash
# SIMULATED hostname of net-tools, which CoreOS has: it lacks -I.
for word; do
  case $word in -I | --all-ip-addresses) echo "hostname: invalid option -- 'I'" >&2; exit 1 ;; esac
done
exec /usr/bin/hostname "$@"
