# Prints the path of each file of properties that has a key about Kafka's folders, and indented the lines of those keys.
# Other lines may hold passwords.
df -l --output=target 2>/dev/null | while IFS= read -r top; do
  case $top in /*) ;; *) continue ;; esac
  find "$top" -xdev -name '*
*' -prune -o -name '*.properties' -type f -size -1024k -readable -exec awk '
    FNR == 1 { more = 0; named = 0 }
    { sub(/\r$/, "") }
    more || /^[ \t\f]*(log\.dirs?|broker\.id|node\.id|cluster\.id)[ \t\f=:]/ {
      if (!named++) print FILENAME
      print " " $0
      more = /\\$/ }' {} + 2>/dev/null || :
done
