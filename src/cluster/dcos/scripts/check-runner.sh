# Library: finds the program for DC/OS' own checks.
# Sets $runner, as the upgrade script does (dcos/dcos dcos_installer/upgrade.py). DC/OS 1.10 and 1.11 have it in
# dcos-diagnostics, if at all.
# shellcheck disable=SC2034 # The caller reads it.
findCheckRunner() {
  runner=none
  if [ -f /opt/mesosphere/bin/dcos-check-runner ]; then runner=dcos-check-runner
  elif [ -f /opt/mesosphere/etc/dcos-diagnostics-runner-config.json ]; then runner=dcos-diagnostics; fi
}
