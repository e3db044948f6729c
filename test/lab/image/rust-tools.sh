# Puts sudo-rs and uutils in the place of sudo and GNU's coreutils, as Ubuntu does. There, too, cp, mv and rm stay GNU's.
chmod u+s /usr/lib/cargo/bin/sudo
ln -sf /usr/lib/cargo/bin/sudo /usr/bin/sudo
for program in $(dpkg -L coreutils | grep -E '^/usr/s?bin/' | grep -vE '/(cp|mv|rm)$'); do
  [ ! -e "/usr/lib/cargo/bin/coreutils/${program##*/}" ] || ln -sf /usr/bin/coreutils "$program"
done
