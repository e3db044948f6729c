// DC/OS' overlay module of a leading Mesos master: which subnet each agent has, kept in its own replicated log.
// Shapes: dcos/dcos-mesos-modules overlay/{overlay.proto,master.cpp}; addresses: dcos/dcos gen/calc.py.
import { isObject, type JsonObject, listAt, textAt } from './json.ts'
import type { Registrar } from './registrar.ts'

const overlay: JsonObject = { name: 'dcos', subnet: '9.0.0.0/8', prefix: 24, enabled: true }
const network: JsonObject = { vtep_subnet: '44.128.0.0/20', vtep_mac_oui: '70:B3:D5:00:00:00', overlays: [overlay] }

function agentOf(ip: string, index: number): JsonObject {
  const subnet = `9.0.${index}`
  const vtep = `44.128.0.${index + 1}`
  return {
    ip,
    overlays: [
      {
        info: overlay,
        subnet: `${subnet}.0/24`,
        mesos_bridge: { name: 'm-dcos', ip: `${subnet}.0/25` },
        docker_bridge: { name: 'd-dcos', ip: `${subnet}.128/25` },
        backend: {
          vxlan: {
            vni: 1024,
            vtep_name: 'vtep1024',
            vtep_ip: `${vtep}/20`,
            vtep_mac: `70:b3:d5:80:00:${(index + 1).toString(16).padStart(2, '0')}`,
          },
        },
        state: { status: 'STATUS_OK' },
      },
    ],
    configuration_attempts: 1,
  }
}

export class Overlay {
  readonly #registrar: Registrar

  constructor(registrar: Registrar) {
    this.#registrar = registrar
  }

  /** As the module prints it. A master that does not lead knows only the network. */
  get state(): JsonObject {
    return this.#registrar.value ?? { network }
  }

  async recover(): Promise<void> {
    await this.#registrar.recover(found => ({ ...found, network }))
  }

  /** Gives an agent that is not known yet the lowest free subnet. Returns its entry, unless the log is not recovered. */
  async admit(ip: string): Promise<JsonObject | undefined> {
    const find = (state: JsonObject | undefined) =>
      listAt(state, 'agents')
        .filter(isObject)
        .find(agent => textAt(agent, 'ip') === ip)
    if (this.#registrar.value !== undefined && !find(this.#registrar.value))
      await this.#registrar.update(state => {
        const agents = listAt(state, 'agents')
        return find(state) ? state : { ...state, agents: [...agents, agentOf(ip, agents.length)] }
      })
    return find(this.#registrar.value)
  }
}
