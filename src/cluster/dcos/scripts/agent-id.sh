# Prints the agent's Mesos id, if it has one.
. ./mesos-folder.sh
agentId
