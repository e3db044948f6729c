# Prints the running units that a stop of $unit would leave stopped.
: "${unit?}"
. ./dependent-units.sh
listDependentUnits "$unit" BoundBy
