# Prints the id of an $image and what may tell its release, in lines NAME=VALUE. Prints nothing if the host lacks it.
: "${runtime?}" "${image?}"
timeout 20 "$runtime" image inspect -f 'id={{.Id}}
folder={{.Config.WorkingDir}}{{range .Config.Env}}
{{.}}{{end}}' -- "$image" 2>/dev/null | grep -E '^(id|folder|APP_VERSION)='
true
