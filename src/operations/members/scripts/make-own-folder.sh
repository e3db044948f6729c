# Makes dcosctl's own folder.
: "${base?}"
. ../../../base/shell/root-only.sh
rootsFolder "$base"
