# Starts the DC/OS services. Harmless if they are already running.
. ../../../base/shell/common.sh
must systemctl daemon-reload && must systemctl start --no-block dcos.target
