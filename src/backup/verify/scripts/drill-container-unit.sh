# Runs a shell with the arguments after $1 to $5 in a container. systemd replaces names in braces after a dollar, so this
# has none.
runtime=$1 image=$2 name=$3 folder=$4 network=$5
shift 5
# With userns-remap, Docker allows the host's network only together with the host's users.
exec "$runtime" run --rm --name "$name" --network "$network" --userns host --no-healthcheck --log-driver none \
  --security-opt label=disable --user "$(stat -c '%u:%g' "$folder")" --volume "$folder:$folder" --entrypoint sh \
  -- "$image" "$@"
