# Gives the application's role a new password. A pod makes it and writes it to the Secret, so the bot never sees it.
name: rotate-password
title: Rotate the application's password for orders-db
version: 1
account: runbooks
namespace: shop
steps:
  - name: generate
    job:
      spec:
        backoffLimit: 0
        ttlSecondsAfterFinished: 86400
        template:
          spec:
            restartPolicy: Never
            serviceAccountName: orders-db-rotation
            securityContext: &user { runAsUser: 999, runAsGroup: 999, runAsNonRoot: true }
            containers:
              - name: curl
                image: &curl curlimages/curl:8.11.1
                command: [sh, -euc]
                args:
                  - |
                    new=$(od -An -v -N24 -tx1 /dev/urandom | tr -d ' \n' | base64)
                    [ "${#new}" -eq 64 ]
                    run=$(printf %s "{{run}}" | base64)
                    account=/var/run/secrets/kubernetes.io/serviceaccount
                    host=$KUBERNETES_SERVICE_HOST
                    case $host in *:*) host="[$host]" ;; esac # IPv6
                    api="https://$host:$KUBERNETES_SERVICE_PORT/api/v1"
                    curl -fsS -o /dev/null --cacert "$account/ca.crt" -H "Authorization: Bearer $(cat "$account/token")" \
                      -X PATCH -H "Content-Type: application/json-patch+json" --data-binary @- \
                      "$api/namespaces/$(cat "$account/namespace")/secrets/orders-db-app" <<END
                    [{ "op": "copy", "from": "/data/password", "path": "/data/previous" },
                     { "op": "replace", "path": "/data/password", "value": "$new" },
                     { "op": "add", "path": "/data/run", "value": "$run" }]
                    END
    undo: # only what this run wrote
      job:
        spec:
          backoffLimit: 0
          ttlSecondsAfterFinished: 86400
          template:
            spec:
              restartPolicy: Never
              serviceAccountName: orders-db-rotation
              securityContext: *user
              containers:
                - name: curl
                  image: *curl
                  command: [sh, -euc]
                  args:
                    - |
                      run=$(printf %s "{{run}}" | base64)
                      account=/var/run/secrets/kubernetes.io/serviceaccount
                      host=$KUBERNETES_SERVICE_HOST
                      case $host in *:*) host="[$host]" ;; esac # IPv6
                      api="https://$host:$KUBERNETES_SERVICE_PORT/api/v1"
                      curl -fsS -o /dev/null --cacert "$account/ca.crt" -H "Authorization: Bearer $(cat "$account/token")" \
                        -X PATCH -H "Content-Type: application/json-patch+json" --data-binary @- \
                        "$api/namespaces/$(cat "$account/namespace")/secrets/orders-db-app" <<END
                      [{ "op": "test", "path": "/data/run", "value": "$run" },
                       { "op": "copy", "from": "/data/previous", "path": "/data/password" }]
                      END
  - name: set
    job:
      spec:
        backoffLimit: 0
        ttlSecondsAfterFinished: 86400
        template:
          spec:
            restartPolicy: Never
            automountServiceAccountToken: false
            securityContext: *user
            containers:
              - name: postgres
                image: &postgres postgres:17
                envFrom: &admin [{ configMapRef: { name: orders-db } }, { secretRef: { name: orders-db-admin } }]
                env:
                  - { name: ROLE, valueFrom: { secretKeyRef: { name: orders-db-app, key: username } } }
                  - { name: NEW, valueFrom: { secretKeyRef: { name: orders-db-app, key: password } } }
                command: [sh, -euc]
                args:
                  - |
                    # \password sends a hash, so the server's log can't hold the password either.
                    printf '%s\n' "$NEW" "$NEW" | psql "$DATABASE" -c "\\password \"$ROLE\""
    undo:
      job:
        spec:
          backoffLimit: 0
          ttlSecondsAfterFinished: 86400
          template:
            spec:
              restartPolicy: Never
              automountServiceAccountToken: false
              securityContext: *user
              containers:
                - name: postgres
                  image: *postgres
                  envFrom: *admin
                  env:
                    - { name: ROLE, valueFrom: { secretKeyRef: { name: orders-db-app, key: username } } }
                    - { name: OLD, valueFrom: { secretKeyRef: { name: orders-db-app, key: previous } } }
                  command: [sh, -euc]
                  args:
                    - |
                      printf '%s\n' "$OLD" "$OLD" | psql "$DATABASE" -c "\\password \"$ROLE\""
  - name: restart
    command: restart deployment/orders
    onFailure: stop # from here on only the new password works
  - name: check
    onFailure: stop
    job:
      spec:
        backoffLimit: 0
        ttlSecondsAfterFinished: 86400
        template:
          spec:
            restartPolicy: Never
            automountServiceAccountToken: false
            securityContext: *user
            containers:
              - name: postgres
                image: *postgres
                envFrom: *admin
                env:
                  - { name: ROLE, valueFrom: { secretKeyRef: { name: orders-db-app, key: username } } }
                  - { name: NEW, valueFrom: { secretKeyRef: { name: orders-db-app, key: password } } }
                  - { name: OLD, valueFrom: { secretKeyRef: { name: orders-db-app, key: previous } } }
                command: [sh, -euc]
                args:
                  - |
                    signs_in() { PGUSER="$ROLE" PGPASSWORD="$1" psql "$DATABASE" -wc 'SELECT 1' > /dev/null; }
                    signs_in "$NEW"
                    if signs_in "$OLD" 2> /dev/null; then echo "result: the old password still works"; exit 1; fi
                    echo "result: the new password works, and the old one does not"
