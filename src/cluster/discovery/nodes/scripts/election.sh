# Library: what the scripts of masters and members share.
. ../../../../base/shell/switch-user.sh
. ../../../host/scripts/ports.sh

# inspectFolders PORT NAME FOLDER [NAME FOLDER...]: looks as the user whose process listens on that port. Only root and
# that user get an answer. A container's port may be its runtime's, so $containerUser comes first.
inspectFolders() (
  hex=$(printf %04X "$1")
  shift
  # Port 0 stands for one within a container.
  case $listening=0000: in *"=$hex:"*) uid=${listening#*"=$hex:"} ;; *) exit 0 ;; esac
  uid=${uid%%[!0-9]*}
  user=${containerUser:-$(getent passwd "$uid" | cut -d : -f 1)} && [ -n "$user" ] && asUser "$user" || exit 0
  # shellcheck disable=SC2086 # $as is a command with arguments.
  execInVolumes timeout 5 $as env user="$user" /bin/sh -c "${inspectFoldersScript?}" sh "$@"
)

# Tries the ports in the arguments while it runs the caller's function `inspect`.
probeAndInspect() {
  sayListeningPorts
  # The pipe keeps the lines of the probes apart from those that are printed meanwhile.
  probePorts "$@" | {
    { sayFirewallRules; sayListeningPrograms; inspect; } </dev/null
    cat
  }
}
