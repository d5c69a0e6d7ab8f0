# Weekly updates, of releases that are at least a week old. Security updates do not wait.
#
# Raised by hand:
# - test/cluster/go: several modules must keep the same library versions (test/cluster/README.md).
# - deploy/Dockerfile: its bases are build arguments, which Dependabot does not update.
# - test/features/agents/conformance/suites: the tests count the scenarios of one version.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # Node's types stay on the major version that the package demands.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/prepare]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ["*"]
