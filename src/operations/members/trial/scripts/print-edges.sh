# Prints the name of the newest complete snapshot in the trial's data. Then, in base64, that snapshot's beginning and
# end, and the last records of the newest log.
: "${dir?}"
. ./lease.sh
. ../../../../formats/zookeeper/scripts/data-files.sh
holdLease
snapshots=$dir/data/snapshots/version-2 logs=$dir/data/logs/version-2
snapshot=$snapshots/$(newestComplete) log=$logs/$(named "$logs" log | tail -n 1 | cut -d' ' -f2)
[ -f "$snapshot" ] && [ -f "$log" ] || exit 0
end=$(data_end "$log")
echo "snapshot=${snapshot##*/}"
echo "head=$(head -c 262144 "$snapshot" | base64 -w 0)"
echo "tail=$(tail -c 64 "$snapshot" | base64 -w 0)"
echo "records=$(tail -c +$((end > 65536 ? end - 65536 : 1)) "$log" | head -c 65537 | base64 -w 0)"
