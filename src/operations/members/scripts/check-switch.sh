# Fails if the programs can't be switched. It also takes the variables of programs.sh.
: "${checkSwitchScript?}"
. ./programs.sh
checkSwitch
