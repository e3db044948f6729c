# Prints a log without most of its padding.
: "${root?}" "${logName?}"
set -eu
export LC_ALL=C
. ./data-files.sh
setDataFolders

head -c "$(data_end "$logs/$logName")" "$logs/$logName"
