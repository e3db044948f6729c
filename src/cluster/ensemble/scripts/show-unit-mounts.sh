# Prints the unit's mounts, and where they and the arguments lead. It asks for all properties, since older versions of
# systemd lack some.
: "${unit?}"
set -f
mounts=$(timeout 10 systemctl show -- "$unit" 2>/dev/null | grep -E '^(PrivateTmp|Bind(ReadOnly)?Paths)=')
printf '%s\n' "$mounts"
for word in $(printf %s "$mounts" | sed 's/[= ]-*/ /g; s/:/ /g'); do
  case $word in /*) echo "real $word=$(readlink -m -- "$word")" ;; esac
done
for path; do echo "path=$(readlink -m -- "$path")"; done
