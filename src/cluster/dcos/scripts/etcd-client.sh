# Library: reaches etcd. DC/OS Enterprise needs a client certificate (dcos/dcos packages/etcd/extra/etcdctl).

isEnterprise() { grep -q '"dcos_variant": *"enterprise"' /opt/mesosphere/etc/expanded.config.json 2>/dev/null; }

# withCertificate PROGRAM ARGUMENT...: etcdctl and curl have the same names for these options.
withCertificate() {
  "$@" --cacert /run/dcos/pki/CA/ca-bundle.crt --cert /run/dcos/pki/tls/certs/etcd-client-root.crt \
    --key /run/dcos/pki/tls/private/etcd-client-root.key
}

# etcdV2 ADDRESS PATH CURL-OPTION...: sends a request for keys of etcd's v2 API.
etcdV2() {
  url=$1:2379/v2/keys$2
  shift 2
  set -- curl -q -sS --globoff --noproxy '*' --max-time 20 "$@"
  if isEnterprise; then withCertificate "$@" "https://$url"; else "$@" "http://$url"; fi
}
