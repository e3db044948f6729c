# Library: TCP connections, also where bash has no /dev/tcp. CoreOS and Flatcar build it without.
# CoreOS has Nmap's ncat. Since 2024, Flatcar has socat, and its `ncat` is OpenBSD's nc, which does not pass on that the
# server has closed the connection.

# Sets $connector to bash, socat or ncat. Fails, and says why, if this host has no way to connect.
findConnector() {
  # A bash with /dev/tcp rejects the name of the port, so nothing is sent.
  case $(LC_ALL=C bash --norc -c ': </dev/tcp/127.0.0.1/no-port' 2>&1 </dev/null) in
    *'Invalid argument'*) connector=bash && return ;;
    *'no-port: No such file'*) ;;
    *) echo 'bash is missing' >&2 && return 1 ;;
  esac

  if socat -V >/dev/null 2>&1; then connector=socat && return; fi
  case $(ncat --version 2>&1 </dev/null) in Ncat:*) connector=ncat && return ;; esac
  echo "bash has no /dev/tcp, and neither socat nor Nmap's ncat is installed" >&2
  return 1
}

# chooseHelper HOST PORT [SECONDS]: sets $helper to the command that connects its stdin and stdout there, or empty for
# bash. With SECONDS, it waits that long for the connection, and then at most a second for each answer.
chooseHelper() {
  helper=
  [ "$connector" != bash ] || return 0
  # socat would read options and programs from other characters.
  case $1:$2 in -* | *[!A-Za-z0-9_.:%-]*) echo "$1:$2 is no address" >&2 && return 1 ;; esac

  case $connector:$1 in
    socat:*:*) helper="socat -d -d - TCP6:[$1]:$2${3:+,connect-timeout=$3}" ;;
    socat:*) helper="socat -d -d - TCP:$1:$2${3:+,connect-timeout=$3}" ;;
    # ncat would spend half of its start on loading certificates.
    *) helper="env SSL_CERT_FILE=/dev/null ncat -v ${3:+-w $3 -i 1 }$1 $2" ;;
  esac
}

# sayOutcome HOST PORT: reads what a connector prints on stderr, and prints `/dev/tcp/HOST/PORT: open` as soon as it has
# connected. Otherwise it prints the reason there, in the words of bash, and fails.
sayOutcome() {
  reason=
  while IFS= read -r line; do
    case $line in
      connected | 'Ncat: Connected to '* | *' N starting data transfer loop'*)
        echo "/dev/tcp/$1/$2: open"
        cat >/dev/null
        return 0
        ;;
      'Ncat: Version '* | 'Ncat: Connection to '* | 'Ncat: Trying next '* | *' socat['*'] '[NW]' '*) ;;
      'Ncat: Could not resolve '* | *' E getaddrinfo('*) reason='Invalid argument' ;;
      'Ncat: TIMEOUT.') reason='Connection timed out' ;;
      'Ncat: '* | *' E connect'* | *"/dev/tcp/$1/$2: "*) line=${line%.} && reason=${line##*: } ;;
      *) reason=${reason:-$line} ;;
    esac
  done

  [ -z "$reason" ] || echo "/dev/tcp/$1/$2: $reason"
  return 1
}

# relayTo HOST PORT [COMMAND...]: relays stdin and stdout until either side closes. stderr gets the line of sayOutcome.
# COMMAND, such as nsenter, starts the program that connects.
relayTo() {
  host=$1 port=$2
  shift 2
  findConnector && chooseHelper "$host" "$port" || return

  # shellcheck disable=SC2016 # bash expands it.
  { LC_ALL=C "$@" bash --norc -c '
    if [ -n "$1" ]; then
      set -f
      coproc { exec $1; }
      helper=$!
      { exec 3<&"${COPROC[0]}" 4>&"${COPROC[1]}"; } || exit
    else
      exec 3<>"/dev/tcp/$2/$3" 4>&3 || exit
      echo connected >&2
    fi
    exec 5<&0 2>/dev/null
    cat <&3 & reader=$!
    { cat <&5 >&4 && kill $reader; } >/dev/null &
    wait $reader
    [ -z "$1" ] || kill $helper' relay "$helper" "$host" "$port" 2>&1 >&5 5>&- | sayOutcome "$host" "$port" >&2; } 5>&1
}
