# yaml-language-server: $schema=../countersign.schema.json
# People sign in, and the bot makes every call in their name. Production needs two approvals and a ticket.
dataDirectory: /var/lib/countersign

identity: # docs/operate/sign-in.md
  baseUrl: https://ops.example.com
  provider:
    title: Example Corp sign-in
    issuer: https://id.example.com
    clientId: countersign
    groupsClaim: groups
    claims: [email]
  slack: { clientId: "12345.67890" }

http: { port: 8080, host: "::" } # for the sign-in pages

clusters:
  - name: production
    environment: production
    inCluster: true
    impersonation: # docs/operate/kubernetes-rbac.md
      user: { claim: email, prefix: "oidc:" }
      groups: { from: idp, prefix: "oidc:", only: [engineers, sre] }

channels:
  approvals: "#change-approvals"
  audit: "#countersign-audit"

groups: # from the identity provider alone, so that leaving the company ends them
  - { name: engineers, idpGroups: [engineers, sre] }
  - { name: sre, idpGroups: [sre] }
  - { name: security, idpGroups: [security] }

policy:
  onePersonMeets: one-rule
  timeZone: America/New_York
  defaults: { expiresIn: 1h30m }
  rules:
    - name: reads
      when: { actions: [read, own], groups: [engineers, security] }
      allow: true
    - name: changes
      when: { actions: change, environments: production, groups: engineers }
      approvals:
        count: 2
        from: sre
        assurance: linked
        ticket: { pattern: "CHG-[0-9]+", example: CHG-1234 the release of March }
    - name: privileges # in addition to the two of sre
      when:
        actions: change
        environments: production
        groups: engineers
        risks: [pod-privileged, host-path, host-namespace, rbac-change, rbac-escalation, admission-webhook, data-loss]
      approvals: { count: 1, from: security, assurance: linked, stepUp: { maxAge: 5m } }
    - name: stopping
      when: { verbs: [halt, freeze], groups: [engineers, security] }
      allow: true
    - name: resuming
      when: { verbs: [unhalt, unfreeze], groups: [sre, security] }
      approvals: { count: 1, from: [sre, security], assurance: linked }
    - name: policy-changes
      when: { verbs: policy apply, groups: [sre, security] }
      approvals:
        all:
          - { count: 1, from: sre }
          - { count: 1, from: security }
        assurance: linked
        stepUp: { maxAge: 5m }
        reasonToAsk: required

breakglass: # production is down and nobody answers: docs/use/emergencies.md
  groups: sre
  assurance: linked
  when: { verbs: [rollback, restart, scale] }
  exceptRisks: [pod-privileged, rbac-escalation, data-loss]
  notifyChannels: "#security"
  review: { group: security, count: 2, within: 24h }

audit:
  checkpoints: /var/lib/countersign-checkpoints # better on another storage class

retention:
  requests: 400d
  records: 2555d # seven years
  archive: /var/lib/countersign-archive
