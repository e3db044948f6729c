# Prints KIB MOUNT for each local file system, except those of containers, which come and go.
df -Pkl 2>/dev/null | awk '
  $1 ~ /^(tmpfs|devtmpfs|shm|overlay)$/ && $6 != "/" { next }
  NR > 1 { free = $4; for (field = 1; field <= 5; field++) sub(/^[^ ]+ +/, ""); print free, $0 }'
