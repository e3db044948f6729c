# The upgrade as people write it for Ansible. It takes no backup, and compares nothing afterwards.
- hosts: masters
  serial: 1
  become: true
  gather_facts: false
  tasks:
    - &download
      get_url: { url: "{{ script }}", dest: /root/dcos_node_upgrade.sh }
    - &upgrade
      command: bash /root/dcos_node_upgrade.sh
    - uri: { url: "http://{{ inventory_hostname }}:8181/exhibitor/v1/cluster/status" }
      register: answer
      until: answer.json | default([]) | selectattr('description', 'eq', 'serving') | list | length == 3
      retries: 300
      delay: 1
    - uri: { url: "http://{{ inventory_hostname }}:5050/metrics/snapshot" }
      register: answer
      until: answer.json['registrar/log/recovered'] | default(0) == 1
      retries: 300
      delay: 1
    - &checks
      command: /opt/mesosphere/bin/dcos-shell dcos-check-runner check node-poststart
      register: answer
      until: answer.rc == 0
      retries: 300
      delay: 1
- hosts: agents
  serial: 10
  become: true
  gather_facts: false
  tasks:
    - *download
    - *upgrade
    - uri: { url: "http://{{ inventory_hostname }}:5051/metrics/snapshot" }
      register: answer
      until: answer.json['slave/registered'] | default(0) == 1
      retries: 300
      delay: 1
    - *checks
