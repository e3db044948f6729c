# Relays to the server that supervise.sh has started in $folder. With $as, that has a namespace of users too.
: "${folder?}" "${port?}" "${as?}"
. ../../../base/shell/connect.sh
read -r pid <"$folder/pid" || exit
relayTo 127.0.0.1 "$port" nsenter -n ${as:+-U --preserve-credentials} -t "$pid"
