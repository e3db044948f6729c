// dcosctl's own version.
import own from '../../package.json' with { type: 'json' }

export const dcosctlVersion: string = own.version
