#!/bin/bash
# Simulated. It asks CockroachDB where the lab has one. The dump on stdout or in the named file, its log on stderr (dcos/dcos packages/cockroach/extra).
[ $# -eq 0 ] || exec >"$1" || exit 1
echo "[INFO] asking CockroachDB on $(/opt/mesosphere/bin/detect_ip)" >&2
echo '[INFO] dumping (simulated by the dcosctl lab)' >&2
[ -e /var/lib/lab/faults/iam-dump-fails ] && { echo '[ERROR] CockroachDB gave no dump' >&2; exit 1; }
[ -e /var/lib/lab/faults/iam-dump-empty ] && exit 0
(while [ -e /var/lib/lab/faults/iam-dump-hangs ]; do sleep 1; done)
if [ -e /etc/lab/databases ]; then
    /opt/mesosphere/active/cockroach/bin/cockroach dump --insecure "--host=$(/opt/mesosphere/bin/detect_ip)" iam && exit
    echo '[ERROR] CockroachDB gave no dump' >&2
    exit 1
fi
cat <<'SQL'
-- simulated by the dcosctl lab
CREATE TABLE users (
	id INT NOT NULL DEFAULT unique_rowid(),
	uid STRING NOT NULL,
	passwordhash STRING NULL,
	CONSTRAINT "primary" PRIMARY KEY (id ASC),
	FAMILY "primary" (id, uid, passwordhash)
);

INSERT INTO users (id, uid, passwordhash) VALUES
	(1, 'bootstrapuser', '$6$rounds=656000$simulated');

CREATE TABLE acls (
	id INT NOT NULL DEFAULT unique_rowid(),
	rid STRING NOT NULL,
	CONSTRAINT "primary" PRIMARY KEY (id ASC),
	FAMILY "primary" (id, rid)
);
SQL
echo '[INFO] the dump is complete' >&2
