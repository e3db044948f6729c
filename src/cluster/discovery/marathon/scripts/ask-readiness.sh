# Sends a GET for each pair of SECONDS and URL in the arguments, all at once. Prints a line for each: its number, from 0,
# and the HTTP status, which is 000 without an answer. Like Marathon, it verifies no certificate and follows no redirect.
ask() {
  # The URL goes through stdin, because its query may hold a token that ps would show.
  status=$(printf 'url = "%s"\n' "$3" |
    curl -q -s -k -g --noproxy '*' --max-time "$2" -o /dev/null -w '%{http_code}' --config -)
  echo "$1 ${status:-000}"
}
number=0
while [ $# -ge 2 ]; do
  ask "$number" "$1" "$2" &
  number=$((number + 1))
  shift 2
done
wait
