# yaml-language-server: $schema=../countersign.schema.json
# Two clusters with Argo CD, Helm and kube-prometheus-stack. The bot runs in production.
# Argo CD and Helm need no section: the bot finds apps and releases in the clusters.
dataDirectory: /var/lib/countersign

clusters:
  - { name: staging, environment: staging, kubeconfig: /etc/countersign/files/kubeconfig/staging, default: true }
  - { name: production, environment: production, inCluster: true }

channels:
  approvals: "#approvals"
  audit: "#countersign-audit"
  defaults:
    - { channel: "#shop", cluster: production, namespace: shop }

groups:
  - { name: engineers, slackUserGroup: "@engineers", groups: [platform] }
  - { name: platform, members: [U024BE7LH, U024BE7LJ, U024BE7LK], onCall: platform }

onCall:
  schedules:
    - name: platform
      static: { members: [U024BE7LH, U024BE7LJ, U024BE7LK], timeZone: Europe/Berlin, first: 2026-01-05 }

# The services of kube-prometheus-stack. Its alerts have no cluster label, so `clusters` says what they are about.
prometheus:
  - { url: "http://prometheus-operated.monitoring:9090", clusters: production, allowPrivateNetwork: true }
alertmanager:
  - { url: "http://alertmanager-operated.monitoring:9093", clusters: production, allowPrivateNetwork: true }

accounts:
  - { name: alerts, title: Alertmanager, user: countersign-alerts }

incidents:
  channel: "#incidents"
  escalation:
    - schedules: platform # who is on call is invited at once
  alerts: # Alertmanager's receiver: docs/use/incidents/incidents.md
    account: alerts
    tokenEnv: ALERT_WEBHOOK_TOKEN
    clusterAliases: { prod-eu-1: production } # for alerts that carry the cloud's name of the cluster

http: { port: 8080, host: "::" } # for Alertmanager's webhook

policy:
  timeZone: Europe/Berlin
  rules:
    - name: reads
      when: { actions: [read, own], groups: engineers }
      allow: true
    - name: helm # naming its verbs gives the bot rights on Secrets; the rules below still ask for their approvals
      when: { verbs: "helm *", environments: [staging, production], groups: engineers }
      allow: true
    - name: monitoring
      when: { system: [prometheus, alertmanager], actions: read, groups: engineers }
      allow: true
    - name: evidence # the diagnosis that an incident begins with
      when: { actions: read, subjects: "account:alerts" }
      allow: true
    - name: evidence-from-monitoring
      when: { system: [prometheus, alertmanager], actions: read, subjects: "account:alerts" }
      allow: true

    - name: staging
      when: { actions: change, environments: staging, groups: engineers }
      allow: true
    - name: production # also sync, suspend and helm upgrade
      when: { actions: change, environments: production, groups: engineers }
      approvals: { count: 1, from: platform, reasonToAsk: required }
    - name: rollbacks
      when:
        actions: change
        environments: production
        groups: engineers
        if: typed in ["rollback", "helm rollback"] # also a rollback that goes through Argo CD
      approvals: { count: 1, from: engineers }
      replaces: production
    - name: manifests-come-from-git
      when: { actions: change, environments: production, if: 'typed in ["apply", "set image"]' }
      deny: Production is deployed from Git. Merge the change, then use sync.
    - name: silences
      when: { system: alertmanager, actions: change, groups: engineers }
      approvals: { count: 1, from: platform }

    - name: stopping
      when: { verbs: [halt, freeze], groups: engineers }
      allow: true
    - name: administration
      when: { verbs: [unhalt, unfreeze, policy apply], groups: engineers }
      approvals: { count: 1, from: platform }

audit:
  checkpoints: /var/lib/countersign-checkpoints
