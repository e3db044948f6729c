// The command that overrides a gate, for use in suggestions.

const commandStart = 'dcosctl run resume --override '

export const overrideCommand = (gate: string): string => `${commandStart}${gate} --reason '…'`

/**
 * A placeholder for a check's suggestion, since a check does not know its gate's id. `fillGateIdInHint` fills it in.
 */
export const overrideThisGate = overrideCommand('GATE')

export const withGateId = (remedy: string, gate: string): string =>
  remedy.replace(overrideThisGate, () => overrideCommand(gate))

export const offersOverride = (remedy: string | undefined): boolean => remedy?.includes(commandStart) ?? false
