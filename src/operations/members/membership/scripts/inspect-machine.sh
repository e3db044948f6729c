# Prints what a machine has of ZooKeeper. $jar is where its main program would be, and the arguments are all programs.
: "${config?}" "${dataDir?}" "${dataLogDir?}" "${jar?}" "${clientPort?}"
. ../../../../base/shell/common.sh
. ../../../../cluster/ensemble/scripts/servers.sh
listDataFolders() {
  printf '%s\n' "$dataDir" "$dataLogDir"
  sed -nE 's|^[[:space:]]*data(Log)?Dir[[:space:]=:]+(/.*[^[:space:]])[[:space:]]*$|\2|p' "$config"
}
# A server that has never had a client leaves only snapshot.0.
say data "$(listDataFolders 2>/dev/null | while read -r folder; do
  find "$folder/version-2/" -type f ! -name snapshot.0 -printf '%h\n' -quit 2>/dev/null
done | head -n 1)"
say server "$(servers | head -n 1)"
! isListening "$clientPort" || say port "$clientPort"
say java "$(command -v java)"
say systemd "$(command -v systemd-run)"
if [ -e "$jar" ]; then say jar "$jar"; exit; fi
for folder; do [ ! -d "$folder" ] || [ -z "$(ls "$folder")" ] || say programs "$folder"; done
