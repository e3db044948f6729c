name: Bug
description: dcosctl did something wrong, or said something that is not true.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Don't report a vulnerability here: see the security policy.
        Issues are public. Never attach a backup or a key, and look for host names and secrets in what you paste.
  - type: textarea
    attributes:
      label: What you typed, and what dcosctl printed
      description: After an internal error, DCOSCTL_DEBUG=1 adds the stack trace. For a run, add the output of `dcosctl run log RUN`.
      render: console
    validations:
      required: true
  - type: textarea
    attributes:
      label: What you expected, and what state the cluster was in afterwards
    validations:
      required: true
  - type: input
    attributes:
      label: Version of dcosctl
      description: The output of `dcosctl --version`.
    validations:
      required: true
  - type: input
    attributes:
      label: The cluster
      description: The version of DC/OS or ZooKeeper, the operating system, and how the servers are started.
    validations:
      required: true
