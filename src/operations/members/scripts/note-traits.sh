# Writes the run and a server's traits to a file in $base. A step that is repeated keeps what it saw first.
: "${base?}" "${file?}" "${run?}" "${traits?}"
. ../../../base/shell/root-only.sh
rootsFolder "$base"
[ "$(head -n 1 "$file" 2>/dev/null)" = "$run" ] || { printf '%s\n' "$run" "$traits" >"$file.new" && mv -f "$file.new" "$file"; }
