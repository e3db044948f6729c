# Measures a node's disks, at most two minutes per folder and $seconds in all. Then it lists up to $maxItems deletable
# items of each of the $kinds. It also takes the variables of deletable.sh.
: "${logs?}" "${seconds?}" "${kinds?}" "${maxItems?}"
. ./deletable.sh
. ./usage.sh
printf 'disk\t%s\n' "$(disk /)"
folder 'sandboxes' "$agent/slaves"
folder 'persistent volumes' "$agent/volumes"
folder 'Mesos images' "$agent/store"
folder 'DC/OS packages' "$dcos/packages"
for part in snapshot transactions; do folder 'ZooKeeper' "$zookeeper/$part/version-2"; done
besideZookeeper "$zookeeper"
folder 'logs' "$logs"
data=$(docker info -f '{{.DockerRootDir}}')
if [ -d "$data" ]; then
  folder 'container logs' "$data/containers"
  on=$(disk "$data")
  # Docker 1.13 has no --format here, and a space in each size.
  docker system df | awk -F '  +' 'NR > 1 { sub(/ /, "", $4); print $1 "\t" $4 }' |
    while read -r line; do printf 'docker\t%s\t%s\n' "$on" "$line"; done
fi

sayFolder() {
  says=
  case $1 in */"$trash") says='the rest of an earlier deletion' ;; esac
  printf '%s\t%s\n' "$(bytes "$1")" "$says"
}
# The size of a thing, and what people call it.
measure() {
  hasTime || return 0
  case $1 in
    containers) docker inspect -s --type container -f '{{.SizeRw}}{{"\t"}}{{.Name}}' "$2" | sed "s|$tab/|$tab|" ;;
    images) docker inspect --type image -f '{{.Size}}{{"\t"}}{{range .RepoTags}}{{.}} {{end}}' "$2" ;;
    sandboxes) sayFolder "$agent/slaves/$2" ;;
    packages) sayFolder "$dcos/packages/$2" ;;
    journal) bytes "$journal/$2" ;;
    zookeeper) bytes "$zookeeper/$2" ;;
  esac
}
for kind in $kinds; do
  "$kind" | head -n "$maxItems" | while IFS=$tab read -r identity name; do
    printf 'item\t%s\t%s\t%s\t%s\n' "$kind" "$identity" "$name" "$(measure "$kind" "$name" </dev/null)"
  done
done
echo end
