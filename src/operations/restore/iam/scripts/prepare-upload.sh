# Makes a folder for root alone.
: "${folder?}"
set -eu
umask 077
. ../../../../base/shell/root-only.sh
rootsFolder "$folder"
