// Detects that dcosctl was started with SIGHUP ignored, for example by `nohup`.

/**
 * Returns true if dcosctl was started with SIGHUP ignored. Node.js resets ignored signals when it starts, so
 * bin/dcosctl passes this on in an environment variable.
 */
export const isSighupIgnored = (environment: NodeJS.ProcessEnv): boolean => environment.DCOSCTL_SIGHUP_IGNORED === '1'
