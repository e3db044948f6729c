// Recognizes suggestions that only lead to an overview of the cluster. Beside a diagnosis, they lead in a circle.

export const pointsToCheck = (hint: string): boolean => hint.endsWith(':  dcosctl check')

export const pointsToOverview = (hint: string): boolean => pointsToCheck(hint) || hint.endsWith(':  dcosctl status')
