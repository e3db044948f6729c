// Detects that dcosctl was started with SIGHUP ignored, for example by `nohup`.

/** Node resets ignored signals when it starts, so bin/dcosctl passes this on. */
export const isSighupIgnored = (environment: NodeJS.ProcessEnv): boolean => environment.DCOSCTL_SIGHUP_IGNORED === '1'
