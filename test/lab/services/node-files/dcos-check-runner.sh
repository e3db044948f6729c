#!/bin/bash
# Simulated dcos-check-runner, and the checks of dcos-diagnostics before 1.12: command line, JSON and exit codes as recorded of the
# real one (test/fixtures/dcos/check-runner). An unknown NAME of a check is told in JSON with exit code 0.
set -u
program=${0##*/}
usage() {
    printf 'Usage:\n  %s check <check-type> [flags]\n\nFlags:\n  -h, --help   help for check\n      --list   List runner\n' "$program" >&2
    exit 0
}

role=agent
[ -f /etc/mesosphere/roles/master ] && role=master
ip="$(/opt/mesosphere/bin/detect_ip)"
status=0
output=""

says() { status=$1; output="$2"; }
# Every permanent service; what timers start is left out. The original prints a unit's description (dcos/dcos-checks, components).
components() {
    local unit state down=""
    for unit in $(ls /etc/systemd/system/dcos.target.wants); do
        case $unit in dcos-checks-poststart.* | dcos-cockroachdb-config-change.*) continue ;; esac
        # It is switched off by a condition, which the original accepts.
        [ "$unit" != dcos-calico-bird.service ] || continue
        state=$(systemctl show -p ActiveState "$unit")
        [ "$state" = ActiveState=active ] || down="${down:+$down$'\n'}component $unit has health status 1"
    done
    [ -z "$down" ] || says 2 "$down"
}
metric_is_one() { # url metric
    local value
    value="$(curl -fsS -m 3 "$1/metrics/snapshot" 2>/dev/null | jq -r --arg m "$2" '.[$m]')" || value=unknown
    [ "$value" = 1 ] || says 2 "$2 is $value, expected 1"
}
# It reads the last report of every node that ever was a member, up to the first bad one (dcos/dcos-checks, cockroachdb).
check_ranges() {
    local reports problem prefix='Error executing DC/OS CockroachDB checks:'
    reports=$(curl -fs -m 5 127.0.0.1:8090/_status/nodes) || { says 2 "$prefix Get http://127.0.0.1:8090/_status/nodes: no answer"; return; }
    problem=$(jq -r '[.nodes[] | ("unavailable", "underreplicated") as $kind |
        select(any(.storeStatuses[].metrics; .["ranges." + $kind] > 0)) | $kind][0] // ""' <<<"$reports")
    [ -z "$problem" ] || says 2 "$prefix CockroachDB has $problem ranges"
}

run_check() {
    status=0
    output=""
    case "$1" in
        components_*) components ;;
        xz|tar|curl|unzip) command -v "$1" >/dev/null || says 2 "$1 is not installed" ;;
        ip_detect_script) [ -n "$ip" ] && says 0 "$ip is a valid IPV4 address" || says 2 "ip-detect says nothing" ;;
        mesos_master_replog_synchronized) metric_is_one "http://$ip:5050" registrar/log/recovered ;;
        mesos_agent_registered_with_masters) metric_is_one "http://$ip:5051" slave/registered ;;
        cockroachdb_replication) [ ! -e /etc/lab/databases ] || check_ranges ;;
        clock_sync | docker | journald_dir_permissions) ;;
    esac
    if [ -e /var/lib/lab/faults/checks-fail ] && [ "$1" = "$first_check" ]; then says 2 "made to fail by the lab"; fi
}

[ "${1:-}" = check ] && [ $# -gt 1 ] || usage
kind="$2"
shift 2
case "$kind" in
    node-prestart) checks="curl tar unzip xz" ;;
    node-poststart)
        checks="clock_sync components_$role curl docker ip_detect_script journald_dir_permissions tar unzip xz"
        if [ "$role" = master ]; then
            checks="$checks mesos_master_replog_synchronized"
            [ ! -e /opt/mesosphere/bin/iam-database-backup ] || checks="$checks cockroachdb_replication"
        else
            checks="$checks mesos_agent_registered_with_masters"
        fi ;;
    cluster) checks="" ;;
    *) echo "level=fatal msg=\"invalid check type $kind\"" >&2; exit 1 ;;
esac
first_check=components_$role

list=false
wanted=""
for argument in "$@"; do
    if [ "$argument" = --list ]; then list=true; else wanted="$wanted $argument"; fi
done
# It names one of them, however many there are.
for name in $wanted; do
    case " $checks " in
        *" $name "*) ;;
        *) [[ "$name" != [a-z]* ]] || { jq -n --arg name "$name" \
            '{error: "One or more requested checks could not be found on this node.", checks: [$name + ": Check not found"]}'
            exit 0; } ;;
    esac
done
[ -n "$wanted" ] && checks="$wanted"

if [ "$list" = true ]; then
    printf '%s\n' $checks |
        jq -Rn '[inputs | select(. != "") | {(.): {description: "simulated by the lab", cmd: ["/opt/mesosphere/bin/dcos-checks", .], timeout: "30s"}}] | add // {}'
    exit 0
fi

worst=0
results=""
for name in $checks; do
    run_check "$name"
    [ "$status" -gt "$worst" ] && worst=$status
    results+="$name"$'\t'"$status"$'\t'"${output//$'\n'/$'\t'}"$'\n'
done
# One jq for all of them: each takes longer to start than a check takes.
printf '%s' "$results" | jq -Rn --argjson status "$worst" \
    '[inputs | split("\t") | {(.[0]): {output: (.[2:] | join("\n")), status: (.[1] | tonumber)}}] | {$status, checks: (add // {})}'
exit "$worst"
