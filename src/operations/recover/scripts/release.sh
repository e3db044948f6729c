# Removes these holds. Starting the target then starts every unit of it that is neither running nor held.
: "${holds?}"
set -eu
. ../../../base/shell/common.sh
for hold in $holds; do
  rm -f "$hold"
  rmdir "${hold%/*}" 2>/dev/null || :
done
sync
must systemctl daemon-reload
must systemctl start --no-block dcos.target
echo 'the services are starting'
