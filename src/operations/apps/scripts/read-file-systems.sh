# Prints NUMBER=TYPE with the file system of each folder in the arguments, counted from 0. TYPE is empty if it is unknown.
number=0
for folder; do
  # Mounts can lie on top of each other, and the last one counts.
  echo "$number=$(timeout 5 findmnt -rn -o FSTYPE -T "$folder" 2>/dev/null | tail -n 1)"
  number=$((number + 1))
done
