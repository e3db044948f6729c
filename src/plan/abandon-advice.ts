// Suggestions that start by abandoning the run, after which it can't be resumed.

const abandonPrefix = 'abandon this run if it is paused, then '

export const prefixWithAbandonHint = (advice: string): string => abandonPrefix + advice

export const isAbandonHint = (remedy: string | undefined): boolean => remedy?.startsWith(abandonPrefix) ?? false
