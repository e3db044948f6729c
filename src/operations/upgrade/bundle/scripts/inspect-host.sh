# Checks the bootstrap host and the installer, and prints its variant and digest, and config.yaml. It never runs the
# installer: even --version would unpack it and load it into Docker.
: "${genconf?}" "${installer?}"
. ./served-files.sh
for file in "$installer" "$genconf/config.yaml"; do [ -f "$file" ] || refuse "there is no file $file"; done
[ -d "$serve" ] || refuse "there is no folder $serve"
# shellcheck disable=SC2119 # At any depth.
refuseUnprotectable
# The plan's first step protects serve, but not what links lead to.
if [ -L "$serve" ]; then refuseForeign "$installer"; else
  targets=$(find "$serve" -type l -exec readlink -f {} \; | awk -v own="$(readlink -f "$serve")/" 'index($0 "/", own) != 1')
  refuseWritable "$(guarded "$serve" "$genconf" "$bundles"; echo "$targets")" "$installer"
fi
head -c 16384 "$installer" | grep -aqx '#EOF#' || refuse "$installer is not an installer of DC/OS"
timeout 20 docker version >/dev/null 2>&1 || refuse 'Docker does not answer, and the installer needs it'
# Its archive, its image, what it generates, and the copy that is served.
needed=$(($(wc -c <"$installer") / 262144 + 1))
for folder in "${genconf%/*}/" "$serve" "$(timeout 20 docker info 2>/dev/null | sed -n 's/^ *Docker Root Dir: //p')"; do
  [ -d "$folder" ] || continue
  free=$(df -Pk "$folder" | awk 'NR == 2 { printf "%d", $4 / 1024 }')
  [ "$free" -ge "$needed" ] || refuse "$folder has $free MiB free, and the installer needs $needed MiB"
done
say variant "$(head -n 5 "$installer" | sed -n 's/^# variant: //p')"
say installer "$(digest "$installer")"
say config "$(base64 <"$genconf/config.yaml")"
