#!/bin/bash
# Simulated: dcos-net's start, with the shape that Erlang gives it. The runtime's folder comes first on the PATH, and
# the runtime replaces this script. Bash stands for the runtime and its helper.
set -e
runtime=/run/lab-erts
mkdir -p $runtime
ln -sf /bin/bash $runtime/beam.smp
ln -sf /bin/bash $runtime/erl_child_setup
export PATH=$runtime:$PATH
helper=erl_child_setup
[ ! -e /etc/lab/plain-processes ] || helper=$runtime/$helper
exec $runtime/beam.smp /opt/mesosphere/bin/bootstrap run-dcos-net $helper
