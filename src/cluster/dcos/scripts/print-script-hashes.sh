# Prints N=DIGEST for argument N, counted from 0. The digest is empty if there is no such file.
. ../../../base/shell/common.sh
. ./hash-script.sh
at=0
for file; do say "$at" "$(hashScript "$file")"; at=$((at + 1)); done
