# A rolling upgrade of ZooKeeper as people write it for Ansible. It takes no backup, and doesn't ask who leads.
- hosts: members
  become: true
  gather_facts: false
  tasks:
    - unarchive: { src: "{{ archive }}", dest: /opt, owner: root, group: root }
    - copy: { src: /opt/zookeeper/conf/, dest: "/opt/{{ folder }}/conf/", remote_src: true }
- hosts: members
  serial: 1
  become: true
  gather_facts: false
  tasks:
    - file: { path: /opt/zookeeper, src: "{{ folder }}", state: link, follow: false }
    - systemd: { name: zookeeper, state: restarted }
    - shell: echo srvr | nc 127.0.0.1 2181
      register: answer
      until: "'Mode:' in answer.stdout and version in answer.stdout"
      retries: 300
      delay: 1
    - pause: { seconds: "{{ steady_seconds }}" }
