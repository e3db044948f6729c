# Creates the working folder, and prints its path. /var/tmp is on disk, and systemd-tmpfiles eventually cleans it.
set -eu
umask 077
folder=$(mktemp -d /var/tmp/dcosctl-drill.XXXXXXXX)
for part in snapshot transactions; do mkdir -p "$folder/$part/version-2"; done
echo "$folder"
