# Runs the node and cluster checks, and prints one line of JSON for each kind.
. ./check-runner.sh
findCheckRunner
echo "runner=$runner"
[ "$runner" = none ] || for kind in node-poststart cluster; do
  printf '%s=' "$kind"
  /opt/mesosphere/bin/dcos-shell "$runner" check "$kind" 2>/dev/null | tr '\n' ' '
  echo
done
