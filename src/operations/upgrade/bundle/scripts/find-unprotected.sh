# Prints a path in genconf/serve that other users own or can write to, if there is one.
: "${genconf?}"
. ./served-files.sh
# shellcheck disable=SC2086 # The tests are several words.
find "$serve" \( $otherOwner -o $writable \) -print -quit
