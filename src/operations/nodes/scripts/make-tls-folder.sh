# Makes the folder to which Exhibitor's TLS files are written first.
: "${staging?}"
set -e
umask 022
. ../../../base/shell/root-only.sh
rootsFolder "$staging"
