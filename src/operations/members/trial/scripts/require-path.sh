# Fails with the message $otherwise unless the path meets a condition of test(1), such as "! -d".
: "${condition?}" "${path?}" "${otherwise?}"
# shellcheck disable=SC2086 # The condition may be two words.
test $condition "$path" || { echo "Error: $otherwise"; exit 1; }
