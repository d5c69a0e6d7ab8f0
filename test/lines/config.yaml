# The demo has no role for a shell, a port or a file.
access:
  maxFor: 1h
  admins: security
  roles:
    - { name: read-logs, title: Read logs, credential: [binding, token], rules: [{ apiGroups: [""], resources: [pods, pods/log], verbs: [get, list, watch] }] }
    - { name: repair, title: Change what runs in a namespace, clusterRole: edit, allowStreams: true }
