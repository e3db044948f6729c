# Prints a node's DC/OS commit, settings and data. It reads the bootstrap URL from the running configuration, because
# upgrades don't update setup-flags/repository-url.
# shellcheck disable=SC2012,SC2086 # Only whether ls prints anything counts, and $operatorFiles is a list.
: "${operatorFiles?}"
. ../../../base/shell/common.sh
. ./mesos-folder.sh
exec 2>/dev/null
say commit "$(grep '"dcos-image-commit"' /opt/mesosphere/etc/dcos-version.json | cut -d '"' -f 4)"
say bootstrap "$(grep '^ *"bootstrap_url":' /opt/mesosphere/etc/expanded.config.json | cut -d '"' -f 4)"
say resolvers "$(sed -n 's/^RESOLVERS=//p' /opt/mesosphere/etc/dns_config | tr , ' ')"
say own "$(ls -d $operatorFiles)"
say programs "$(ls -A /opt/mesosphere | head -n 1)"
say zookeeper "$(ls /var/lib/dcos/exhibitor/zookeeper/snapshot/version-2 | head -n 1)"
tls=/var/lib/dcos/exhibitor-tls-artifacts
[ -s $tls/truststore.jks ] && [ -s $tls/clientstore.jks ] && [ -s $tls/serverstore.jks ] && say tls yes
say agent "$(agentId)"
