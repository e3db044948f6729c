// How bad a finding is, in the words of SARIF.

const severities = ['note', 'warning', 'error'] as const
export type Severity = (typeof severities)[number]

export const isAtLeast = (severity: Severity, least: Severity): boolean =>
  severities.indexOf(severity) >= severities.indexOf(least)

/** For sorting: the worst first. */
export const worstFirst = (a: Severity, b: Severity): number => severities.indexOf(b) - severities.indexOf(a)
