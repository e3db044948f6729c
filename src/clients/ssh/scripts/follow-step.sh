# Prints a step's state, and in base64 its output from the byte $offset on. It waits for output $polls times 0.2 s.
: "${folder?}" "${unit?}" "${offset?}" "${polls?}"
set -u
. ./steps.sh
case $(systemctl show -p ActiveState "$unit.service") in
  ActiveState=active | ActiveState=activating) ;;
  *) polls=0 ;;
esac
while [ "$polls" -gt 0 ] && [ ! -f "$folder/exit" ]; do
  size=$(wc -c 2>/dev/null <"$folder/output") || size=0
  [ "$size" -le "$offset" ] || break
  polls=$((polls - 1))
  sleep 0.2
done
look || exit
[ ! -f "$folder/output" ] || tail -c +$((offset + 1)) "$folder/output" | head -c 49152 | base64
