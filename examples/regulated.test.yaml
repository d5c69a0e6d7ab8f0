# yaml-language-server: $schema=../countersign.schema.json#/definitions/cases
policy: regulated.yaml
cases:
  - name: engineers may look
    given: { who: { groups: engineers }, command: logs shop/checkout }
    expect: allow
  - name: not before they have signed in
    given: { who: { groups: engineers, signedIn: false }, command: logs shop/checkout }
    expect: deny
  - name: a change needs two of sre and a ticket
    given: { who: { groups: engineers }, command: rollback shop/checkout because CHG-1234 failed }
    expect: { approvals: { need: 2 of sre, ticket: true, assurance: linked, stepUp: false } }
  - name: a privileged pod also needs security, with a fresh sign-in
    given: { who: { groups: engineers }, verb: apply, places: ["production:shop/daemonset.apps/agent"], risks: pod-privileged }
    expect: { approvals: { need: 2 of sre and 1 of security, stepUp: true } }
  - name: security changes nothing itself
    given: { who: { groups: security }, command: restart shop/checkout }
    expect: { deny: no-rule }
  - name: sre may run a waiting rollback in an emergency
    given:
      who: { groups: [engineers, sre] }
      verb: breakglass
      waiting: rollback
      places: ["production:shop/deployment.apps/checkout"]
      reason: checkout is down and nobody answers
    expect: allow
  - name: but no deletion
    given:
      who: { groups: [engineers, sre] }
      verb: breakglass
      waiting: delete
      places: ["production:shop/deployment.apps/checkout"]
      reason: checkout is down and nobody answers
    expect: { deny: breakglass-forbidden }
  - name: and other engineers may not
    given:
      who: { groups: engineers }
      verb: breakglass
      waiting: rollback
      places: ["production:shop/deployment.apps/checkout"]
      reason: checkout is down and nobody answers
    expect: { deny: breakglass-forbidden }
  - name: a change of the policy needs sre and security, with a fresh sign-in
    given: { who: { groups: sre }, verb: policy apply }
    expect: { approvals: { need: 1 of sre and 1 of security, stepUp: true } }
