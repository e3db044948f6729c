version: 2
updates:
  # All packages are devDependencies, also those that are bundled into dcosctl.
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      small-updates:
        update-types: [minor, patch]
        # dcosctl uses their internals, so each update needs its own review.
        exclude-patterns: [listr2, node-zookeeper-client, ssh2]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
