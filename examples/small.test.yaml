# yaml-language-server: $schema=../countersign.schema.json#/definitions/cases
policy: small.yaml
cases:
  - name: engineers may look
    given: { who: { groups: engineers }, command: logs shop/checkout }
    expect: allow
  - name: others may not
    given: { command: logs shop/checkout }
    expect: { deny: no-rule }
  - name: a rollback needs a second engineer
    given: { who: { groups: engineers }, command: rollback shop/checkout }
    expect: { approvals: { need: 1 of engineers } }
  - name: namespaces are not deleted from chat
    given: { who: { groups: engineers }, command: delete namespace/shop }
    expect: { deny: no-namespace-deletes }
  - name: any engineer stops all changes at once
    given: { who: { groups: engineers }, verb: halt }
    expect: allow
  - name: starting again needs an admin
    given: { who: { groups: engineers }, verb: unhalt }
    expect: { approvals: { need: 1 of admins } }
  - name: so does a change of the policy
    given: { who: { groups: admins }, verb: policy apply }
    expect: { approvals: { need: 1 of admins } }
