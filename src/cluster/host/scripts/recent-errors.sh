# Prints `error=FIRST COUNT PROGRAM: TEXT` for each kind of line that matches $trouble. FIRST is how many seconds ago that
# kind first appeared, as far as the script has read. Lines are of one kind if they differ only in numbers. With
# arguments, it reads only lines that contain one of these IPv4 addresses. Stdin has more lines like the journal's.
: "${trouble?}" "${ignoredPrograms?}" "${probedPort?}" "${windowSeconds?}"
export LC_ALL=C
read -r up _ </proc/uptime
{ cat; timeout 5 journalctl --quiet --no-pager --boot --output=short-monotonic --reverse 2>/dev/null; } |
  awk -v up="$up" -v addresses="$*" -v trouble="$trouble" -v ignored="$ignoredPrograms" -v probed="$probedPort" -v window="$windowSeconds" '
    BEGIN { gsub(/[.]/, "[.]", addresses); gsub(/ /, "|", addresses); if (addresses != "") about = "[^0-9.](" addresses ")([^0-9]|$)" }
    NR > 50000 { exit }
    !/^[[][ 0-9.]+] / || $0 !~ trouble || (about != "" && $0 !~ about) { next }
    {
      age = up - substr($0, 2, index($0, "]") - 2)
      line = substr($0, 1, 2000); sub(/^[^]]*] [^ ]+ /, "", line)
      if (line ~ ("^(" ignored ")(:|[[])") || line ~ /^[^ ]+: ([ \t]|at |@ )/) next
      if (line ~ probed || line ~ /^[^ ]+: java[.]io[.]EOFException(: null)?$/) next
      kind = line; gsub(/[0-9a-f]*[0-9][0-9a-f]*/, "", kind); kind = substr(kind, 1, 160)
      if (age <= window && !(kind in text) && n < 200) { text[kind] = line; kinds[++n] = kind }
      if (kind in text) { first[kind] = age; if (age <= window) count[kind]++ }
    }
    END { for (i = 1; i <= n; i++) printf "error=%d %d %s\n", first[kinds[i]], count[kinds[i]], text[kinds[i]] }'
