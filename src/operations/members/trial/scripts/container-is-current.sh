# Fails if the container's unit would make another one: its image's name or a file has changed since it was made, at
# $createdSeconds. The files are the unit's, a quadlet's, the unit's own scripts, those of --env-file, and the arguments.
# Those of Compose are in $composeFolder, unless that is empty.
: "${runtime?}" "${imageName?}" "${imageId?}" "${unit?}" "${createdSeconds?}" "${composeFolder?}"
[ "$("$runtime" image inspect -f '{{.Id}}' -- "$imageName")" = "$imageId" ] || exit 1
shown=$(systemctl show -p FragmentPath,DropInPaths,SourcePath,EnvironmentFiles,ExecStart,ExecStartPre,WorkingDirectory -- "$unit")
values() { printf '%s\n' "$shown" | sed -nr "s/^($1)=//p"; }
set -- "$@" ${composeFolder:+"$composeFolder"/.env "$composeFolder"/*.env} "$(values SourcePath)".d/*.conf
cd "$(values WorkingDirectory | sed 's/^[-!]//')/" 2>/dev/null || :
set -f
files=$({
  values 'FragmentPath|DropInPaths|SourcePath|EnvironmentFiles?' | tr ' ' '\n' | grep '^/'
  values 'ExecStart|ExecStartPre' | grep -oE '(path|--env-file)[ =][^ ]+' | sed -r 's/^[^ =]*.//; s,^[^/],./&,'
} | grep -vE '^/run/|^(/usr)?/s?bin/|/dcosctl(/|[^/]*$)')
# shellcheck disable=SC2086 # A list of paths.
[ -z "$(find -L /dev/null $files "$@" -maxdepth 0 -type f -newermt "@$createdSeconds" 2>/dev/null)" ]
