# Library: finds the files to which a member's server logs, whether it runs or not. $unit may be empty.
# Run it as the server's user, who can choose these paths. Settings are searched for them, and never executed.
: "${unit?}" "${config?}"
. ../../ensemble/scripts/servers.sh

isPlainFile() { [ -f "$1" ] && [ ! -L "$1" ]; }

showUnit() {
  [ -z "$unit" ] || timeout 3 systemctl show -- "$unit" |
    grep -E '^(ExecStart|Environment(Files?)?|WorkingDirectory|FragmentPath|DropInPaths)='
}

# zoo.cfg may be a link into another folder, and the other settings may be beside either.
listSettingsFolders() {
  printf '%s\n' "${config%/*}"
  target=$(readlink -f -- "$config") && printf '%s\n' "${target%/*}"
}

# Prints all that may say where the log is. $shown has the unit's properties.
printSettings() {
  printf '%s\n' "$shown"
  [ -z "$pid" ] || tr '\0' '\n' <"/proc/$pid/cmdline"
  {
    printf '%s\n' "$shown" | sed -nE 's/^EnvironmentFiles?=(\/[^ ]*).*/\1/p'
    printf '%s\n' "$shown" | sed -nE 's/^(FragmentPath|DropInPaths)=//p' | tr ' ' '\n'
    listSettingsFolders | while IFS= read -r folder; do
      for name in zookeeper-env.sh java.env environment log4j.properties logback.xml; do
        printf '%s\n' "$folder/$name"
      done
    done
    case $config in /etc/zookeeper/*) echo /etc/default/zookeeper ;; esac
  } | while IFS= read -r file; do
    [ ! -f "$file" ] || { head -c 65536 -- "$file" | grep -avE '^[[:space:]]*#'; }
  done
}

# valuesAfter PATTERN: prints the word that follows each match in $settings.
valuesAfter() { printf '%s\n' "$settings" | grep -aoE "($1)[\"']?[^\"' <;]+" | sed -E "s/^($1)[\"']?//"; }

# Reads folders, and prints the logs in them. $names has those that the settings name. Kafka's server.log is left out:
# a broker on the same host writes to it too, and Kafka's ZooKeeper prints the same lines.
listLogsInFolders() {
  while IFS= read -r folder; do
    case $folder in /*) ;; *) continue ;; esac
    for file in "$folder"/*zookeeper*.out "$folder"/*zookeeper*.log; do
      ! isPlainFile "$file" || printf '%s\n' "$file"
    done
    printf '%s\n' "$names" | while IFS= read -r name; do
      ! isPlainFile "$folder/$name" || printf '%s\n' "$folder/$name"
    done
  done
}

listOpenLogs() {
  for descriptor in "/proc/$pid/fd/1" "/proc/$pid/fd/2"; do [ ! -f "$descriptor" ] || readlink "$descriptor"; done
  find "/proc/$pid/fd/" -lname '/*.log' -printf '%l\n'
}

listConfiguredLogs() {
  valuesAfter '(LOG_DIR|zookeeper[.]log[.]dir|kafka[.]logs[.]dir)( *= *|" +value=)' | listLogsInFolders
  printf '%s\n' "$fileSettings" | while IFS= read -r file; do
    case $file in /*) ! isPlainFile "$file" || printf '%s\n' "$file" ;; esac
  done
}

# zkServer.sh and Kafka's scripts log to the installation's logs folder, and ZooKeeper 3.4 to the current one.
listInstalledLogs() {
  {
    listSettingsFolders | sed 's,/[^/]*$,,'
    printf '%s\n' "$shown" | sed -nE 's,^ExecStart=.*[= ](/[^ ;]*)/bin/(zkServer|zookeeper-server-start).*,\1,p'
  } | while IFS= read -r home; do printf '%s\n' "$home/logs" "$home" "$home/bin"; done | listLogsInFolders
  printf '%s\n' "$shown" | sed -n 's/^WorkingDirectory=//p' | listLogsInFolders
}

withoutOtherLogs() {
  grep -aviE '(^|[/_.-])gc[^/]*$|(audit|trace)[^/]*$|/(server|controller|state-change|log-cleaner|kafka-[a-z]*)[.]log$'
}

# Prints their paths, some of them twice.
findLogFiles() {
  findServer "$config" || pid=
  shown=$(showUnit)
  settings=$(printSettings)
  fileSettings=$(valuesAfter '[.][Ff]ile *= *|<[Ff]ile>|Standard(Output|Error)=(file|append|truncate):|[ 12&]>>? *')
  names=$({ printf '%s\n' "$fileSettings"; valuesAfter 'LOG_FILE=|zookeeper[.]log[.]file" +value='; } | sed 's,.*/,,')

  # The usual places count only for a stopped server whose settings lead nowhere: they may be another server's.
  { [ -z "$pid" ] || listOpenLogs; listConfiguredLogs; } | withoutOtherLogs && return
  [ -z "$pid" ] || return 0
  listInstalledLogs | withoutOtherLogs && return
  printf '%s\n' /var/log/zookeeper /var/log/kafka | listLogsInFolders | withoutOtherLogs
} 2>/dev/null
