# Prints what a machine has of ZooKeeper. $jar is where its main program would be, and the arguments are all programs.
: "${dataDir?}" "${dataLogDir?}" "${jar?}" "${clientPort?}"
. ../../../../base/shell/common.sh
# A server that has never had a client leaves only snapshot.0.
say data "$(find "$dataDir/version-2/" "$dataLogDir/version-2/" -type f ! -name snapshot.0 -printf %h -quit 2>/dev/null)"
! isListening "$clientPort" || say port "$clientPort"
say java "$(command -v java)"
say systemd "$(command -v systemd-run)"
if [ -e "$jar" ]; then say jar "$jar"; exit; fi
for folder; do [ ! -d "$folder" ] || [ -z "$(ls "$folder")" ] || say programs "$folder"; done
