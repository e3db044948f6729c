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
export function summarizeOverlay(overlayLogVariable: LogVariable): OverlaySummary {
  const overlayStateMessage = decodeVariableMessage(overlayLogVariable, overlayVariableName)
  const overlays = overlayStateMessage.message(1, 'network')?.messages(3, 'overlays') ?? []
  return {
    overlays: overlays.map(overlay => ({ name: overlay.requiredText(1, 'name'), subnet: overlay.text(2) ?? null })),
    agents: overlayStateMessage.messages(2, 'agents').map(agentMessage => ({
      ip: agentMessage.requiredText(1, 'ip'),
      subnets: agentMessage.messages(2, 'overlays').map(agentOverlayMessage => ({
        overlay: agentOverlayMessage.requiredMessage(1, 'info').requiredText(1, 'name'),
        subnet: agentOverlayMessage.text(2) ?? null,
      })),
    })),
  }
}
