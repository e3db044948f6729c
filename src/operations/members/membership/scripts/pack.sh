# Prints a tar archive of the absolute paths in the arguments. It has no links, no keys, and no path of $excluded.
: "${excluded?}"
for path; do
  shift
  set -- "$@" ".$path"
done
printf '%s\n' '*.jks' '*.p12' '*.pfx' '*.pem' '*.key' '*.keytab' '*jaas*.conf' "$excluded" | sed 's,^/,./,' |
  tar -C / -chf - --hard-dereference --exclude-from=- --files-from=/dev/null "$@"
