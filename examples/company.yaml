# yaml-language-server: $schema=../countersign.schema.json
# Two teams that own their namespaces, a platform team that is on call, security, and contractors.
clusters:
  - name: staging
    environment: staging
    kubeconfig: /etc/countersign/staging
    default: true
    impersonation:
      user: { claim: email, prefix: "oidc:" }
      groups: { from: idp, prefix: "oidc:", only: [staff, contractors] }
  - name: production
    environment: production
    kubeconfig: /etc/countersign/production
    impersonation:
      user: { claim: email, prefix: "oidc:" }
      groups: { from: idp, prefix: "oidc:", only: [staff, contractors] }
channels: { approvals: "#approvals", audit: "#countersign-audit" }
audit: { checkpoints: /mnt/countersign-checkpoints }

identity:
  baseUrl: https://ops.example.com
  provider:
    { title: Example Corp, issuer: https://id.example.com, clientId: countersign, groupsClaim: groups, claims: [email] }
  slack: { clientId: "12345.67890" }

groups: # as the identity provider knows them: nobody keeps lists twice
  - { name: staff, idpGroups: staff }
  - { name: contractors, idpGroups: contractors }
  - { name: shop, idpGroups: team-shop }
  - { name: payments, idpGroups: team-payments }
  - { name: platform, idpGroups: team-platform, onCall: platform }
  - { name: security, idpGroups: security }
onCall:
  schedules:
    - name: platform
      static: { members: [U024BE7LH, U024BE7LJ, U024BE7LK], timeZone: Europe/Berlin, first: 2026-01-05 }

access:
  maxFor: 4h
  admins: platform
  roles:
    - name: read-logs
      title: Read pods and their logs
      rules: [{ apiGroups: [""], resources: [pods, pods/log], verbs: [get, list, watch] }]
    - name: debug
      title: Open a shell in pods
      rules:
        - { apiGroups: [""], resources: [pods], verbs: [get, list, watch] }
        - { apiGroups: [""], resources: [pods/exec], verbs: [create, get] }
      allowStreams: true # a shell that is open outlives the grant; the card says so
      maxFor: 1h
    - name: repair
      title: Change what runs in a namespace
      clusterRole: edit
      maxFor: 1h

breakglass: # production is down and nobody answers
  groups: platform
  when: { environments: production, verbs: [rollback, restart, scale] }
  notifyChannels: "#incidents"
  review: { group: security, count: 1, within: 24h }

policy:
  timeZone: Europe/Berlin
  onePersonMeets: several-rules
  rules:
    - name: everybody-looks
      when: { actions: read, groups: [staff, contractors] }
      allow: true
    - name: own-requests
      when: { actions: own, groups: [staff, contractors] }
      allow: true
    - name: staging-is-free
      when: { actions: change, environments: staging, groups: [staff, contractors] }
      allow: true

    - name: contractors-change-nothing # nor is anything given to them that they may not do themselves
      when: { actions: change, environments: production, groups: contractors }
      deny: Contractors change nothing in production; ask somebody of the team.

    # Each team owns its namespaces: one of its own countersigns, by night somebody of the platform as well.
    - name: shop
      when: { actions: change, environments: production, namespaces: "shop*", groups: [shop, platform] }
      approvals: { count: 1, from: [shop, platform], reasonToAsk: required }
    - name: payments
      when: { actions: change, environments: production, namespaces: "payments*", groups: [payments, platform] }
      approvals: { count: 1, from: payments, reasonToAsk: required }
    - name: by-night
      when:
        actions: change
        environments: production
        verbs: [apply, set image, delete]
        groups: staff
        outside: [{ days: [mon, tue, wed, thu, fri], from: "07:00", until: "20:00" }]
      approvals: { count: 2, from: [shop, payments, platform] }

    # What opens doors, whoever asks: security, with a fresh sign-in for each vote.
    - name: dangerous
      when:
        actions: change
        environments: production
        groups: staff
        risks: [pod-privileged, host-path, host-namespace, rbac-escalation, open-streams]
      approvals: { count: 1, from: security, stepUp: { maxAge: 5m } }

    # Whoever lacks a right asks for it, wherever it is.
    - name: access-for-a-time
      when: { verbs: [grant, extend], environments: production, groups: staff }
      approvals: { count: 1, from: [shop, payments, platform], reasonToAsk: required }

    - name: halt-at-once # starting again takes a second person
      when: { verbs: halt, groups: staff }
      allow: true
    - name: go-on
      when: { verbs: [unhalt, freeze, unfreeze, policy apply], groups: staff }
      approvals: { count: 1, from: platform }
  freezes:
    - name: friday
      when: { environments: production, verbs: [apply, set image, delete] }
      weekly: { days: fri, from: "15:00", until: "24:00" }
      reason: Nothing new into the weekend; rollbacks and restarts are possible.
    - name: quarter-end
      when:
        environments: production
        namespaces: "payments*"
        verbs: [apply, set image, delete]
        if: now.date.matches("-(03|06|09|12)-(2[5-9]|3[01])$")
      weekly: { days: [mon, tue, wed, thu, fri, sat, sun], from: "00:00", until: "24:00" }
      reason: The books are being closed.
