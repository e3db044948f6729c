# Prints the Mesos master's work directory.
. ./mesos-folder.sh
mesosFolder master
