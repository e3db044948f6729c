# Prints a line for each argument: its inode and time if it is a folder with a broker's data, else a dash.
for folder; do
  [ -f "$folder/meta.properties" ] && stat -L -c '%d:%i %Y' "$folder" || echo -
done
