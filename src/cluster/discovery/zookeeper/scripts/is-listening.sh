# Ends with 0 if something listens on the port.
: "${port?}"
. ../../../../base/shell/common.sh
isListening "$port"
