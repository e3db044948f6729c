#!/bin/sh
# Simulated Docker: containers and images are files in a folder. It answers only what dcosctl asks, in Docker's
# format, and refuses to delete what Docker would refuse.
#   containers/ID   NAME IMAGE STATE FINISHED
#   images/ID       BYTES DIGESTS [TAG...]
state=${SIMULATED_DOCKER:-/var/lib/simulated-docker}
fail() { echo "Error response from daemon: $*" >&2; exit 1; }
verb=$1
shift

inspect() {
  format='' type=''
  while :; do
    case $1 in
      -s) shift ;;
      -f) format=$2; shift 2 ;;
      --type) type=$2; shift 2 ;;
      *) break ;;
    esac
  done
  end=0
  for id; do
    [ -e "$state/${type}s/$id" ] || { echo "Error: No such $type: $id" >&2; end=1; continue; }
    read -r first second third fourth <"$state/${type}s/$id"
    if [ "$type" = container ]; then
      fields="s|{{.Name}}|/$first|; s|{{.Image}}|$second|; s|{{.State.FinishedAt}}|$fourth|; s|{{.SizeRw}}|4096|"
    else
      fields="s|{{.Size}}|$first|; s|{{len .RepoDigests}}|$second|; s|{{range .RepoTags}}{{.}} {{end}}|$third $fourth|"
    fi
    printf '%s\n' "$format" | sed "s|{{.Id}}|$id|; s|{{\"\\\\t\"}}|\t|g; $fields"
  done
  return $end
}

case "$verb $*" in
  'ps -q') ls "$state/containers" ;;
  'ps -aq --no-trunc') ls "$state/containers" ;;
  'ps -aq --no-trunc --filter status=exited --filter status=dead')
    for file in "$state"/containers/*; do
      read -r _name _image is _finished <"$file"
      [ "$is" != exited ] || echo "${file##*/}"
    done ;;
  'images -q --no-trunc') ls "$state/images" ;;
  'info -f {{.DockerRootDir}}') echo "$state" ;;
  'info -f {{.DriverStatus}}') echo '[[Backing Filesystem extfs] [Supports d_type true]]' ;;
  'system df')
    size=$(cat "$state"/images/* | awk '{ sum += $1 } END { printf "%.4gGB", sum / 1e9 }')
    printf '%-16s%-10s%-10s%-10s%s\n' TYPE TOTAL ACTIVE SIZE RECLAIMABLE Images 4 1 "$size" '0B (0%)' \
      Containers 3 1 133.4kB '0B (0%)' 'Local Volumes' 0 0 0B 0B 'Build Cache' 0 0 0B 0B ;;
  'inspect '*) inspect "$@" ;;
  'rm '*)
    read -r _name _image is _finished <"$state/containers/$1" || fail "No such container: $1"
    [ "$is" = exited ] || fail "You cannot remove a running container $1"
    rm "$state/containers/$1" ;;
  'rmi '*)
    file=$state/images/$1
    [ -e "$file" ] || file=$(grep -l " $1\( \|\$\)" "$state"/images/*) || fail "No such image: $1"
    read -r bytes digests tags <"$file"
    if [ "$file" != "$state/images/$1" ] && [ "$tags" != "$1" ]; then
      printf '%s %s %s\n' "$bytes" "$digests" "$(echo " $tags " | sed "s| $1 | |; s|^ ||; s| \$||")" >"$file"
      exit
    fi
    [ "$(echo "$tags" | wc -w)" -le 1 ] || fail "conflict: image is referenced in multiple repositories"
    ! grep -q " ${file##*/} " "$state"/containers/* 2>/dev/null || fail "conflict: container is using its referenced image"
    rm "$file" ;;
  *) fail "the simulated Docker does not know: $verb $*" ;;
esac
