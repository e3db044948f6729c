# Library: writes files that survive a power cut.

# Before coreutils 8.24, sync FILE warns and syncs everything. That is fine, so only its exit code counts.
synced() { sync "$@" 2>/dev/null || { echo "sync ended with exit $?" >&2; return 1; }; }

# keep FILE TEXT: replaces the file atomically.
keep() { printf '%s\n' "$2" >"$1.new" && synced "$1.new" && mv -f "$1.new" "$1" && synced "${1%/*}"; }
