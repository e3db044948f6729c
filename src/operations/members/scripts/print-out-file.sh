# zkServer.sh start sends the server's output to a file, not to the journal. Prints the errors of a start since $1, from
# the folders that follow.
: "${errorPattern?}"
since=$(($1 - 1))
shift
file=$(find "$@" -maxdepth 1 -type f -name 'zookeeper*.out' -newermt "@$since" -printf '%T@ %p\n' | sort -n | tail -n 1)
[ -n "$file" ] || exit 0
# Each new start by systemd empties the file for a moment.
for _ in 1 2 3 4 5 6 7 8 9 10; do
  tail -c 65536 "${file#* }" | grep -aE "$errorPattern" && exit
  sleep 0.3
done
