// The command that overrides a gate, as remedies offer it.

const commandStart = 'dcosctl run resume --override '

export const overrideCommand = (gate: string): string => `${commandStart}${gate} --reason '…'`

/** For the remedy of a check, which does not know the gate that asks it. */
export const overrideThisGate = overrideCommand('GATE')

export const withGateId = (remedy: string, gate: string): string =>
  remedy.replace(overrideThisGate, () => overrideCommand(gate))

export const offersOverride = (remedy: string | undefined): boolean => remedy?.includes(commandStart) ?? false
