# yaml-language-server: $schema=../countersign.schema.json
# One team and one cluster, without sign-in. Every change needs a second engineer.
dataDirectory: /var/lib/countersign
clusters:
  - { name: production, environment: production, inCluster: true }
channels:
  approvals: "#approvals"
  audit: "#countersign-audit"
groups:
  - { name: engineers, slackUserGroup: "@engineers" }
  - { name: admins, members: [U024BE7LH, U024BE7LJ, U024BE7LK] } # member ids, because anybody may be able to edit a user group
policy:
  rules:
    - name: reads
      when: { actions: [read, own], groups: [engineers, admins] }
      allow: true
    - name: changes
      when: { actions: change, environments: production, groups: engineers }
      approvals: { count: 1, from: engineers }
    - name: no-namespace-deletes
      when: { verbs: delete, kinds: namespace }
      deny: "Ask in #platform before you delete a namespace."
    - name: stopping
      when: { verbs: [halt, freeze], groups: [engineers, admins] }
      allow: true
    - name: administration
      when: { verbs: [unhalt, unfreeze, policy apply], groups: [engineers, admins] }
      approvals: { count: 1, from: admins }
audit:
  checkpoints: /var/lib/countersign-checkpoints
