// Severity levels of findings, named as in SARIF.

const severities = ['note', 'warning', 'error'] as const
export type Severity = (typeof severities)[number]

export const isSeverityAtLeast = (severity: Severity, least: Severity): boolean =>
  severities.indexOf(severity) >= severities.indexOf(least)

/** A sort comparator that puts the highest severity first. */
export const compareWorstFirst = (a: Severity, b: Severity): number => severities.indexOf(b) - severities.indexOf(a)
