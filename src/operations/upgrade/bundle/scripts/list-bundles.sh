# Prints NAME=URL for each bundle.
: "${genconf?}"
. ../../../../base/shell/common.sh
for file in "$genconf"-bundles/*/url; do
  [ ! -f "$file" ] || say "$(basename "${file%/url}")" "$(cat "$file")"
done
