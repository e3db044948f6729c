# Relays to the server that supervise.sh has started in $folder. With $as, that has a namespace of users too.
: "${folder?}" "${port?}" "${as?}"
. ./relay.sh
read -r pid <"$folder/pid" || exit
relay "$port" ${as:+-U --preserve-credentials} -t "$pid"
