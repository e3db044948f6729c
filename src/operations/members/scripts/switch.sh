# Switches the programs where no server runs, as in a trial. It also takes the variables of programs.sh.
: "${checkSwitchScript?}" "${moveScript?}" "${relinkScript?}"
. ./programs.sh
checkSwitch
switchPrograms
