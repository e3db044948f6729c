# Drains, patches and reboots the agents as people write it for Ansible. It does not look at the apps.
- hosts: agents
  serial: 3
  become: true
  gather_facts: false
  tasks:
    - uri: { url: "http://{{ inventory_hostname }}:5051/state" }
      register: agent
    - uri:
        url: "{{ mesos }}/api/v1"
        method: POST
        body_format: json
        body: { type: DRAIN_AGENT, drain_agent: { agent_id: { value: "{{ agent.json.id }}" } } }
    - uri: { url: "{{ mesos }}/slaves" }
      register: answer
      until: (answer.json.slaves | selectattr('id', 'eq', agent.json.id) | first).drain_info.state == 'DRAINED'
      retries: 300
      delay: 1
    - command: touch /run/reboot-required
    - reboot:
    - uri: { url: "http://{{ inventory_hostname }}:5051/metrics/snapshot" }
      register: answer
      until: answer.json['slave/registered'] | default(0) == 1
      retries: 300
      delay: 1
    - uri:
        url: "{{ mesos }}/api/v1"
        method: POST
        body_format: json
        body: { type: REACTIVATE_AGENT, reactivate_agent: { agent_id: { value: "{{ agent.json.id }}" } } }
