# Verifies the staged data with $checksums, the input of sha256sum -c, and records it as complete.
: "${checksums?}" "${description?}"
. ./exclusive.sh
openSwapExclusively
move complete "$checksums"
sync
keep "$folder/laid" "$description"
