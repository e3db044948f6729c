// Suggestions that start by abandoning the run, after which it can't be resumed.

const start = 'abandon this run if it is paused, then '

export const afterAbandoning = (advice: string): string => start + advice

export const advisesAbandoning = (remedy: string | undefined): boolean => remedy?.startsWith(start) ?? false
