// Formats time limits in plans and progress.

/** Formats a time limit, in minutes only if they are whole: 120 becomes `2 min`, and 90 becomes `90 s`. */
export const formatTimeLimit = (seconds: number): string =>
  seconds >= 60 && seconds % 60 === 0 ? `${seconds / 60} min` : `${seconds} s`
