# Prints the processes of brokers, each with the inodes that it has locked.
# shellcheck disable=SC2013,SC2046 # The paths have no spaces, and the inodes are joined into one line.
for file in $(grep -lsxzE 'kafka\.Kafka|io\.confluent\..*Kafka' /proc/[0-9]*/cmdline || :); do
  pid=$(basename "$(dirname "$file")")
  echo "$pid" $(awk -v pid="$pid" '$5 == pid { sub(/.*:/, "", $6); print $6 }' /proc/locks)
done
