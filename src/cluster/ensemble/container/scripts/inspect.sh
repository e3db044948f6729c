# Prints what the runtime says about a container and its volumes, and where the sources of its mounts lead. If none
# has that name, it takes the only container of the Compose $service. Exits with 3 if there is none.
: "${runtime?}" "${container?}" "${project?}" "${service?}"
. ../../../../base/shell/common.sh
. ./is-gone.sh
newline='
'
format="{{json .}}$newline{{range .Mounts}}{{.Type}} {{.Name}} {{.Source}}$newline{{end}}"
inspect() { answer=$(timeout 20 "$runtime" inspect --type container -f "$format" -- "$container"); }
if ! inspect; then
  isContainerGone 10 || exit 1
  [ -n "$service" ] || exit 3
  container=$(timeout 10 "$runtime" ps -a --format '{{.Names}}' \
    --filter "label=com.docker.compose.project=$project" --filter "label=com.docker.compose.service=$service") || exit 1
  # `compose run` makes further ones.
  container=$(printf '%s\n' "$container" | grep -vE '[-_]run[-_][0-9a-f]+$')
  case $container in '' | *"$newline"*) exit 3 ;; esac
  inspect || exit 1
fi
say container "${answer%%"$newline"*}"
volumes=$(printf '%s\n' "$answer" | sed -n 's/^volume \([^ ]*\) .*/\1/p')
# shellcheck disable=SC2086 # A list of names.
[ -z "$volumes" ] || volumes=$(timeout 20 "$runtime" volume inspect -f '{{json .}}' -- $volumes) || exit
printf '%s\n' "$volumes" | sed -n 's/^{/volume={/p'
printf '%s\n' "$answer" "$volumes" | sed -n 's/^bind [^ ]* //p; s/^{.*"Mountpoint".*"device":"\([^"]*\)".*/\1/p' |
  while read -r source; do say "real $source" "$(readlink -e -- "$source")"; done
