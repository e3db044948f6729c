# Prints the ZooKeeper epoch of each swap of this kind of data and this image that was committed.
: "${base?}" "${kind?}" "${image?}"
for folder in "$base"/*/restore-"$kind"; do
  [ -f "$folder/mark" ] && [ -f "$folder/laid" ] || continue
  read -r laid <"$folder/laid"
  case $laid in "image=$image "*) echo "$laid" | sed 's/.* epoch=\([^ ]*\).*/\1/';; esac
done
