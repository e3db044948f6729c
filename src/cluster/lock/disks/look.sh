# Library: reads the lock in dcosctl's folder $base.
# Prints the lock. It reads again if the file is being replaced at that moment.
look() {
  token=0
  [ ! -e "${base?}/token" ] || read -r token _ <"$base/token" || :
  echo "token=$token"
  [ ! -e "$base/released" ] || sed 's/^/released=/' "$base/released"
  file=$base/claim/claim.json
  text=$(cat "$file" 2>/dev/null) || text=$(cat "$file" 2>/dev/null) || text=''
  if [ -n "$text" ]; then
    printf 'claim=%s\n' "$text"
    echo "age=$(($(date +%s) - $(stat -c %Y "$file" 2>/dev/null || date +%s)))"
  elif [ -e "$base/claim" ]; then
    echo "$base/claim is there and holds no claim.json" >&2
    return 6
  fi
  echo end=look
}
