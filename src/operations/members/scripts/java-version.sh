# Prints the version of the Java that a running server's command would start today. It runs as the server's user.
# $java is the command's first word, which may be a link that leads elsewhere by now, or a name in the server's PATH.
: "${pid?}" "${java?}"
serverPath=$(tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^PATH=//p')
cd "/proc/$pid/cwd" 2>/dev/null || cd /
# shellcheck disable=SC2016 # The inner shell expands these.
exec timeout 50 sh -c 'PATH=${1:-$PATH} && exec "$2" -Xmx32m -version 2>&1' dcosctl "$serverPath" "$java"
