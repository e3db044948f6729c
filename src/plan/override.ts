// The command that overrides a gate, for use in suggestions.

const commandStart = 'dcosctl run resume --override '

export const buildGateOverrideCommand = (gate: string): string => `${commandStart}${gate} --reason '…'`

/**
 * A placeholder for a check's suggestion, since a check does not know its gate's id. `fillGateIdInHint` fills it in.
 */
export const gateOverrideCommandTemplate = buildGateOverrideCommand('GATE')

export const fillGateIdInHint = (remedy: string, gate: string): string =>
  remedy.replace(gateOverrideCommandTemplate, () => buildGateOverrideCommand(gate))

export const hintOffersOverride = (remedy: string | undefined): boolean => remedy?.includes(commandStart) ?? false
