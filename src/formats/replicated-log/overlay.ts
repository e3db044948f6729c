// Reads the state of overlay networks (overlay/overlay.proto of DC/OS' Mesos modules).
import { decodeVariableMessage, type LogVariable } from './replica.ts'

/** The name of the variable in the replicated log that holds the overlay state (overlay/master.cpp). */
export const overlayVariableName = 'network-state'

export interface OverlaySummary {
  readonly overlays: readonly { readonly name: string; readonly subnet: string | null }[]
  readonly agents: readonly {
    readonly ip: string
    readonly subnets: readonly { readonly overlay: string; readonly subnet: string | null }[]
  }[]
}

/**
 * Decodes the overlay networks and the agents' subnets from the replicated log's variable.
 * @throws ReplicatedLogDamageError if a required field is missing
 */
export function summarizeOverlay(variable: LogVariable): OverlaySummary {
  const stateMessage = decodeVariableMessage(variable, overlayVariableName)
  const overlays = stateMessage.message(1, 'network')?.messages(3, 'overlays') ?? []
  return {
    overlays: overlays.map(overlay => ({ name: overlay.requiredText(1, 'name'), subnet: overlay.text(2) ?? null })),
    agents: stateMessage.messages(2, 'agents').map(agent => ({
      ip: agent.requiredText(1, 'ip'),
      subnets: agent.messages(2, 'overlays').map(agentOverlay => ({
        overlay: agentOverlay.requiredMessage(1, 'info').requiredText(1, 'name'),
        subnet: agentOverlay.text(2) ?? null,
      })),
    })),
  }
}
