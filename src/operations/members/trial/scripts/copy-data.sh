# Library: copies a server's data into data/ of the working folder.
. ./choose-data-files.sh

copyNames() {
  [ -d "$1/version-2" ] && [ ! -e "$2/version-2" ] || return 0
  cp -a --attributes-only "$1/version-2/." "$2/version-2" || :
  find "$2/version-2" -mindepth 1 -type l -delete
}

# copyData DATADIR DATALOGDIR: older files are there too, but empty. A file that is purged meanwhile is not missed.
# If $onlySnapshot is set, the data is that snapshot, which is in base64. The folders keep their owners and modes.
copyData() {
  mkdir -p data/snapshots data/logs
  [ ! "$1" -ef "$2" ] || { rmdir data/logs; ln -s snapshots data/logs; }
  copyNames "$1" data/snapshots
  copyNames "$2" data/logs
  if [ -n "${onlySnapshot-}" ]; then
    find data -mindepth 3 -delete
    # With db.autocreate=false, a server without a snapshot would not vote.
    [ ! -d data/snapshots/version-2 ] || (
      cd data/snapshots/version-2 && echo "$onlySnapshot" | base64 -d >snapshot.0 && chown --reference=. snapshot.0 &&
        chmod 644 snapshot.0
    )
    return
  fi
  chooseDataFiles "$1" "$2" >chosen 2>/dev/null
  while read -r file; do
    case $file in "$1"/version-2/*) to=data/snapshots ;; *) to=data/logs ;; esac
    cp -aL --remove-destination --sparse=always "$file" "$to/version-2/" || [ ! -e "$file" ]
  done <chosen
}
