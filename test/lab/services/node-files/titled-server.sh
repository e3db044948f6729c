#!/bin/bash
# Simulated: a server and its worker that write a title over their command line and environment, and then only wait.
# nginx keeps its name in the kernel. gunicorn, where setproctitle is installed, changes that too.
case $1 in
    nginx) name=nginx title='nginx: master process' workerTitle='nginx: worker process' ;;
    gunicorn) name='gunicorn: maste' title='gunicorn: master [API]' workerTitle='gunicorn: worker [API]' ;;
esac
[ ! -e /etc/lab/plain-processes ] || name=$1
# The light lab's nodes have no such file.
rename='printf %s "$0" 2>&- >/proc/$$/comm'
exec -c -a "$title" /bin/bash -c "$rename"'
    coproc { exec -c -a "$1" /bin/bash -c "$2; read -r" "$0"; }
    read -ru "${COPROC[0]}"' "$name" "$workerTitle" "$rename"
