// Shell scripts that read and change the lock on a master's disk.
import { rootOnlyFolderShellFunctions } from '../../../clients/ssh/other-user.ts'
import { atomicWriteShellFunctions } from '../../../clients/ssh/step-scripts.ts'

/**
 * Defines the shell function `look`, which prints the lock. It reads again if the file is being replaced at that
 * moment.
 */
const printLockFunction = `
look() {
  token=0
  [ ! -e "$base/token" ] || read -r token rest <"$base/token" || :
  echo "token=$token"
  [ ! -e "$base/released" ] || sed 's/^/released=/' "$base/released"
  file=$base/claim/claim.json
  text=$(cat "$file" 2>/dev/null) || text=$(cat "$file" 2>/dev/null) || text=''
  if [ -n "$text" ]; then
    printf 'claim=%s\\n' "$text"
    echo "age=$(($(date +%s) - $(stat -c %Y "$file" 2>/dev/null || date +%s)))"
  elif [ -e "$base/claim" ]; then
    echo "$base/claim is there and holds no claim.json" >&2
    return 6
  fi
  echo end=look
}`

/** Prints the lock without changing anything. `$1` is dcosctl's folder on the node. */
export const readDiskLockScript = `
set -u
base=$1
${printLockFunction}
look`

/**
 * Touches the lock file to show that its process is alive. `$1` is dcosctl's folder on the node, and `$2` the expected
 * lock.
 */
export const refreshDiskLockScript = `
set -u
base=$1 expected=$2
${printLockFunction}
[ "$(cat "$base/claim/claim.json" 2>/dev/null)" != "$expected" ] || touch "$base/claim/claim.json"
look`

/**
 * Replaces the lock, and prints the one that is there afterwards. Does nothing if a different lock or a higher token is
 * there. Arguments ('' for none): `$1` dcosctl's folder, `$2` expected lock, `$3` new lock, `$4` token and run to
 * remember, `$5` run to record as released. Locks are created and removed with rename(2), which fails if the target is
 * a non-empty folder.
 */
export const changeDiskLockScript = `
set -eu
umask 077
base=$1 expected=$2 next=$3 remember=$4 released=$5
${rootOnlyFolderShellFunctions}
${atomicWriteShellFunctions}
${printLockFunction}
rootsFolder "$base"
exec 9>"$base/lock"
flock -w 20 9 || { echo "another dcosctl holds $base/lock for 20 s" >&2; exit 5; }
rm -rf "$base/claim.new" "$base/claim.gone"
now=''
[ ! -e "$base/claim" ] || now=$(cat "$base/claim/claim.json")
known=''
[ ! -e "$base/token" ] || known=$(cat "$base/token")
if [ -n "$remember" ] && [ "$known" != "$remember" ] && [ -n "$known" ] && [ "\${known%% *}" -ge "\${remember%% *}" ]; then
  look
  exit
fi
if [ "$now" = "$expected" ]; then
  if [ -n "$released" ] && ! grep -qxF -e "$released" "$base/released" 2>/dev/null; then
    keep "$base/released" "$( { tail -n 99 "$base/released" 2>/dev/null || :; printf '%s\\n' "$released"; } )"
  fi
  [ -z "$remember" ] || keep "$base/token" "$remember"
  if [ -n "$next" ] && [ -n "$now" ]; then
    keep "$base/claim/claim.json" "$next"
  elif [ -n "$next" ]; then
    mkdir "$base/claim.new"
    keep "$base/claim.new/claim.json" "$next"
    mv -T "$base/claim.new" "$base/claim"
    synced "$base"
  elif [ -n "$now" ]; then
    mv -T "$base/claim" "$base/claim.gone"
    synced "$base"
    rm -rf "$base/claim.gone"
  fi
fi
look`
