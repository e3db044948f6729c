#!/bin/bash
# Simulated client of CockroachDB: `sql` with -e or statements on stdin, and `dump DATABASE`.
verb=${1:-} host=localhost database='' secure=true
shift
while [ $# -gt 0 ]; do
    case $1 in
        --insecure) secure=false ;;
        --host=*) host=${1#*=} ;;
        --database=*) database=${1#*=} ;;
        -e | --execute) sql=$2; shift ;;
        -*) echo "Error: the simulated cockroach does not know $1" >&2; exit 1 ;;
        *) database=$1 ;;
    esac
    shift
done
case $verb in sql) ;; dump) sql='' ;; *) echo 'Error: the simulated cockroach knows sql and dump' >&2; exit 1 ;; esac
if $secure; then echo 'Error: there are no certificates; open DC/OS needs --insecure' >&2; exit 1; fi
[ -n "${sql+set}" ] || sql=$(cat)

answer=$(printf %s "$sql" | curl -s --data-binary @- -w '%{http_code}' "http://$host:26257/$verb?database=$database")
case $answer in
    *200) printf %s "${answer%???}" ;;
    *000) echo "Error: nothing answers at $host:26257" >&2; exit 1 ;;
    *) printf %s "${answer%???}" >&2; exit 1 ;;
esac
