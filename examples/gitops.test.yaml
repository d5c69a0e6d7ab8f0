# yaml-language-server: $schema=../countersign.schema.json#/definitions/cases
policy: gitops.yaml
cases:
  - name: staging needs no approval
    given: { who: { groups: engineers }, command: restart staging:shop/checkout }
    expect: allow
  - name: a restart in production needs one of platform
    given: { who: { groups: engineers }, channel: "#shop", command: restart checkout because it hangs }
    expect: { approvals: { need: 1 of platform } }
  - name: so does a sync
    given: { who: { groups: engineers }, command: "sync production:argocd/shop because the fix is merged" }
    expect: { approvals: { need: 1 of platform } }
  - name: and a change of a Helm release
    given: { who: { groups: engineers }, channel: "#shop", command: helm upgrade blog --set replicas=3 because of the sale }
    expect: { approvals: { need: 1 of platform } }
  - name: any other engineer approves a rollback
    given: { who: { groups: engineers }, channel: "#shop", command: rollback checkout }
    expect: { approvals: { need: 1 of engineers } }
  - name: also that of a Helm release
    given: { who: { groups: engineers }, command: helm rollback blog -n web --cluster production }
    expect: { approvals: { need: 1 of engineers } }
  - name: images in production come from Git
    given: { who: { groups: platform }, channel: "#shop", command: "set image checkout app=shop/checkout:v2" }
    expect: { deny: manifests-come-from-git }
  - name: engineers see alerts
    given: { who: { groups: engineers }, command: alerts --cluster production }
    expect: allow
  - name: a silence needs one of platform
    given: { who: { groups: engineers }, command: silence HighErrorRate for 1h30m --cluster production because it is known }
    expect: { approvals: { need: 1 of platform } }
  - name: an alert's incident gets a diagnosis
    given: { who: { userId: "account:alerts" }, command: "diagnose production:shop/checkout" }
    expect: allow
  - name: an alert changes nothing
    given: { who: { userId: "account:alerts" }, command: "rollback production:shop/checkout" }
    expect: { deny: no-rule }
  - name: a change of the policy needs one of platform
    given: { who: { groups: platform }, verb: policy apply }
    expect: { approvals: { need: 1 of platform } }
