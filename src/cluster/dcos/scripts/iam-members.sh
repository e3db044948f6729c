# Prints a JSON list of two answers of CockroachDB: the last report of each member, and their states. Like DC/OS' own
# check, it asks on the loopback address without a login. DC/OS Enterprise redirects that to TLS.
ask() { curl -q --noproxy '*' -fskLm 5 "http://127.0.0.1:8090/$1"; }
reports=$(ask _status/nodes) && states=$(ask _admin/v1/liveness) && printf '[%s,%s]\n' "$reports" "$states"
