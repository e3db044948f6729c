// Shell scripts that read and change the claim on a master's disk.
import { rootFolderFunctions } from '../../../clients/ssh/other-user.ts'
import { writeFunctions } from '../../../clients/ssh/step-scripts.ts'

/** Reads again if the claim is replaced in the meantime. */
const looking = `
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

/** $1 base. Read-only. */
export const readClaimScript = `
set -u
base=$1
${looking}
look`

/** $1 base, $2 the expected claim. Touches it, which shows that its process is alive. */
export const refreshClaimScript = `
set -u
base=$1 expected=$2
${looking}
[ "$(cat "$base/claim/claim.json" 2>/dev/null)" != "$expected" ] || touch "$base/claim/claim.json"
look`

/**
 * $1 base, $2 expected claim, $3 new claim, $4 token and run to remember, $5 run whose claims are
 * void; '' for none. Prints the claim that is there afterwards. Does nothing if another claim or a
 * higher token is there. Claims come and go by rename(2), which fails onto a folder with content.
 */
export const changeClaimScript = `
set -eu
umask 077
base=$1 expected=$2 next=$3 remember=$4 released=$5
${rootFolderFunctions}
${writeFunctions}
${looking}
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
