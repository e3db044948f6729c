#!/bin/bash
# Makes the folder that all light nodes are hard links of. $1: new folder; $2: the repository; $3: unpacked packages; then the npm packages of the services.
# On stdin: the files of this machine that a node gets. Copies: nothing that a node does may reach the machine's own.
set -euo pipefail
root=$1 repository=$2 unpacked=$3
shift 3
here=$repository/test/lab/light
umask 022

mkdir -p "$root"
tar --create --directory=/ --no-recursion --files-from=- | tar --extract --preserve-permissions --directory="$root"
for tree in $unpacked; do
  tar --create --directory="$tree" --exclude=usr/share --exclude=systemd etc usr | tar --extract --preserve-permissions --directory="$root"
done
cd "$root"
chmod u+s usr/bin/sudo
for name in bin sbin lib lib64; do
  mkdir -p "usr/$name"
  ln -s "usr/$name" "$name"
done
mkdir -p dev etc/apt etc/default etc/ssh etc/systemd/system home opt/lab/bin opt/lab/repo \
  proc/sys/kernel/random proc/net proc/self root run/sshd run/lock tmp var/{cache,empty,lib,log,tmp}
chmod 1777 proc tmp var/tmp
chmod 700 root
rm -f etc/mtab
echo '/dev/root / ext4 rw 0 0' | tee proc/self/mounts >etc/mtab

# Without the privilege to make devices we have that to mount the machine's.
if mknod -m 666 dev/null c 1 3 2>/dev/null; then
  mknod -m 666 dev/zero c 1 5
  mknod -m 666 dev/random c 1 8
  mknod -m 666 dev/urandom c 1 9
  mknod -m 666 dev/tty c 5 0
  ln -s /proc/self/fd dev/fd
fi

cp --reflink=auto "$repository/node_modules/node/bin/node" opt/lab/bin/
(cd "$repository" && cp -r --parents package.json src/base src/clients/marathon test/lab "$@" "$root/opt/lab/repo")

cp usr/share/base-passwd/passwd.master etc/passwd
cp usr/share/base-passwd/group.master etc/group
printf '%s: files\n' passwd group shadow hosts >etc/nsswitch.conf
for kind in auth account password session; do echo "$kind required pam_unix.so" >"etc/pam.d/common-$kind"; done
cp etc/pam.d/common-session etc/pam.d/common-session-noninteractive
cat >etc/ssh/sshd_config <<'SSHD'
Include /etc/ssh/sshd_config.d/*.conf
UsePAM no
PidFile none
Subsystem sftp internal-sftp
SSHD
cat >etc/systemd/system/ssh.service <<'UNIT'
[Unit]
Description=OpenBSD Secure Shell server
[Service]
ExecStart=/usr/sbin/sshd -D -e
Restart=on-failure
UNIT
mkdir -p etc/systemd/system/multi-user.target.wants
ln -s ../ssh.service etc/systemd/system/multi-user.target.wants/ssh.service

# java and node look for their libraries beside themselves through /proc, which is not there.
dirname usr/lib/jvm/*/lib/libjli.so | sed 's,^,/,' >etc/ld.so.conf.d/java.conf
ldconfig -r .

# The same users and settings as on the nodes of the full lab. Without PAM sshd lets nobody in who has no password at all.
chroot . /bin/sh -c 'pwconv; grpconv; groupadd --system systemd-journal; useradd --system --home /run/sshd sshd'
{
  echo 'systemctl() { :; }'
  cat "$here/../image/customise.sh"
} | chroot . /bin/bash -s
sed -i 's/^\([^:]*\):!:/\1:*:/' etc/shadow

cp "$here/node-client.sh" usr/bin/systemctl
for name in systemd-run journalctl hostname; do ln -sf systemctl "usr/bin/$name"; done
cp "$here/node-shell.sh" usr/bin/shell-of-node
ln -sf shell-of-node usr/bin/sh
