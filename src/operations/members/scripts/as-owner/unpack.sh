# Unpacks the programs of the archive on stdin into $new. It takes the variables of folders.sh.
set -eu
. ./folders.sh
mkdir -p "$new"
# The file marks a versioned folder that dcosctl has made.
if $isLink; then : >"$new/.dcosctl-unpacked"; else setState "$from"; rm -rf "$old"; fi
work=$new/.dcosctl-unpacking
trap 'rm -rf "$work"' EXIT
rm -rf "$work"
mkdir "$work"
tar -xzf - -C "$work" --no-same-owner --no-same-permissions
set -- "$work"/*/
hasJarOf "$1" "$to" || refuse "the archive has no jar of $to"
mkdir -p "$1/bin" "$1/lib"
find "$1/lib" -mindepth 1 -maxdepth 1 -name '*.jar' -printf '%f\n' >"$1/$jarList"
for path in "$new"/*; do if isProgram "${path##*/}"; then rm -rf "$path"; fi; done
movePrograms "$1" "$new"
sync
