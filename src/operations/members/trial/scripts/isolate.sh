# The first process of the new namespaces. It copies the data into the folder $1, and builds a root in which each disk
# is the lower layer of an overlay: sockets there lead nowhere, and writes go to memory. With $bootEnd, what is in
# memory is as after a boot.
set -eu
[ $$ = 1 ]
dir=$1 root=$1/root
cd "$dir"
read -r outside _ </proc/self/stat
echo "$outside" >init
# shellcheck source=/dev/null # Written for each trial.
. ./variables
: "${folderInTrial?}" "${dataDir?}" "${dataLogDir?}" "${livePid?}" "${bootEnd?}"
. ./copy-data.sh
. ./orders.sh
mount() { command mount -n "$@"; }
mount --make-rprivate /
ip link set lo up
while read -r address; do ip addr add "$address" dev lo 2>/dev/null || :; done <addresses

mkdir root layers
copyData "$dataDir" "$dataLogDir"

cat /proc/self/mounts >mounts
mount -t tmpfs -o size=256m,mode=700 layers layers
awk 'NR == FNR { if ($2 == "/") rootType = $3; next }
  $3 == rootType || $3 ~ /^(ext[234]|xfs|btrfs|zfs|f2fs|nfs4?|tmpfs)$/ { seen[$2] = $3 "," $4 }
  END { for (path in seen) print path, seen[path] }' mounts mounts |
  grep -vE '^/(proc|sys|dev|run|var/lib/(docker|kubelet|containerd))[/ ]' | LC_ALL=C sort >disks
count=0
while read -r path options; do
  path=$(printf %b "$path") layer=$dir/layers/$((count += 1))
  [ -e "$root$path" ] || continue
  flags=$(echo "$options" | tr , '\n' | grep -xE 'ro|noexec|nosuid' | tr '\n' ,)nodev
  mkdir "$layer" "$layer/upper" "$layer/work" "$layer/lower"
  if [ -d "$path" ]; then
    chown --reference="$path" "$layer/upper"
    chmod --reference="$path" "$layer/upper"
    case $bootEnd:$path:$options in ?*:/?*:tmpfs,*) ;; *) mount --bind "$path" "$layer/lower" ;; esac
    layers=lowerdir=$layer/lower,upperdir=$layer/upper,workdir=$layer/work
    mount -t overlay -o "$flags,$layers,redirect_dir=on" overlay "$root$path" 2>/dev/null ||
      mount -t overlay -o "$flags,$layers" overlay "$root$path" ||
      { leaveOut "its kernel makes no overlay of $path"; exit 1; }
  else
    [ "$(stat -c %s "$path")" -gt 1048576 ] ||
      { cp -a "$path" "$layer/file" && mount --bind "$layer/file" "$root$path"; }
  fi
done <disks
[ -x "$root/bin/sh" ] || [ -L "$root/bin/sh" ]

mkdir layers/run layers/dev layers/dev/shm "$root$folderInTrial"
chmod 755 layers/run layers/dev
chmod 1777 layers/dev/shm
# Prints the files of its input that the boot has made. Older kernels tell only when a file was last changed.
keepThoseOfBoot() {
  [ -n "$bootEnd" ] || { cat; return; }
  xargs -r -0 stat -c '%W %Y %n' |
    awk -v end="$bootEnd" '($1 + 0 > 0 ? $1 : $2) < end + 0 { sub(/^[^ ]* [^ ]* /, ""); print }' | tr '\n' '\0'
}
(cd /run && find . -maxdepth 4 \( -path './systemd/*' ! -path './systemd/resolve*' -o \
  -regex './\(udev\|log\|user\|docker\|containerd\|netns\)' \) -prune -o \
  \( -type d -o -type l -o -type f -size -64k \) -print0 | keepThoseOfBoot |
  tar --null --no-recursion -T - -cf -) 2>/dev/null | tar -C layers/run -xpf - 2>/dev/null || :
mount --bind layers/run "$root/run"
mount --bind layers/dev "$root/dev"
for name in null zero random urandom; do : >"$root/dev/$name"; mount --bind "/dev/$name" "$root/dev/$name"; done
ln -s /proc/self/fd "$root/dev/fd"
for pair in 0/stdin 1/stdout 2/stderr; do ln -s "/proc/self/fd/${pair%/*}" "$root/dev/${pair#*/}"; done
mount -t proc proc "$root/proc"
# The live server's pid file must not name one of the trial's processes.
echo "${livePid:-1}" 2>/dev/null >"$root/proc/sys/kernel/ns_last_pid" || :
for path in sys sysrq-trigger; do
  [ ! -e "$root/proc/$path" ] ||
    { mount --bind "$root/proc/$path" "$root/proc/$path"; mount -o remount,bind,ro "$root/proc/$path"; }
done
mount -t sysfs -o ro sysfs "$root/sys" 2>/dev/null || :
mount --bind "$dir" "$root$folderInTrial"
mount --bind layers "$root$folderInTrial/layers"
# The chroot of older uutils starts a child, which would not be the first process.
# shellcheck disable=SC2016 # The inner shell expands it.
[ "$(exec chroot / /bin/sh -c 'echo $PPID')" = 1 ] ||
  exec unshare --root="$root" --wd=/ /bin/sh "$folderInTrial/init-trial"
exec chroot "$root" /bin/sh "$folderInTrial/init-trial"
