# Prints the URL from which this node downloads DC/OS. The running configuration comes first, because upgrades don't
# update setup-flags/repository-url.
exec 2>/dev/null
url=$(grep '^ *"bootstrap_url":' /opt/mesosphere/etc/expanded.config.json | cut -d '"' -f 4)
[ -n "$url" ] || url=$(head -n 1 /etc/mesosphere/setup-flags/repository-url)
printf '%s\n' "$url"
