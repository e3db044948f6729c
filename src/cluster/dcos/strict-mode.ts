// Detects the strict security mode of DC/OS Enterprise, in which Mesos and Marathon require TLS and a token.

/** Exits with 0 in strict mode. Open DC/OS has no such file (dcos/dcos packages/bootstrap). */
export const detectStrictModeScript = `grep -qs '"security" *: *"strict"' /opt/mesosphere/etc/bootstrap-config.json`

export const strictModeUnsupportedMessage =
  'This cluster runs in the strict security mode of DC/OS Enterprise, which dcosctl does not support yet.'
