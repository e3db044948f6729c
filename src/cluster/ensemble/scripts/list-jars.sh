# Prints the files that exist for the entries of a class path, which are the arguments.
for entry; do
  case $entry in
    */\*) for path in "${entry%\*}"*; do [ ! -f "$path" ] || printf '%s\n' "$path"; done ;;
    *) [ ! -f "$entry" ] || printf '%s\n' "$entry" ;;
  esac
done
