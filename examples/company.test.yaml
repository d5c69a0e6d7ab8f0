# yaml-language-server: $schema=../countersign.schema.json#/definitions/cases
policy: company.yaml
cases:
  - name: everybody looks, contractors too
    given: { who: { groups: contractors }, command: logs production:shop/deployment/checkout }
    expect: allow
  - name: who has not signed in is told to
    given: { who: { signedIn: false }, command: status }
    expect: { deny: not-linked }
  - name: a team releases what is its own, with one of the team
    given: { who: { groups: [staff, shop] }, verb: restart, places: ["production:shop/deployment.apps/checkout"] }
    expect: { approvals: { need: 1 of shop or platform, rules: shop } }
  - name: and nothing of others
    given: { who: { groups: [staff, shop] }, verb: restart, places: ["production:payments/deployment.apps/api"] }
    expect: { deny: no-rule }
  - name: by night it takes two
    given:
      who: { groups: [staff, shop] }
      verb: set image
      places: ["production:shop/deployment.apps/checkout"]
      at: 2026-11-18T23:00:00+01:00
    expect: { approvals: { rules: [shop, by-night] } }
  - name: contractors change nothing in production
    given: { who: { groups: contractors }, verb: scale, places: ["production:shop/deployment.apps/checkout"] }
    expect: { deny: contractors-change-nothing }
  - name: nor is a shell there given to them by somebody else's request
    given:
      who: { groups: [staff, shop] }
      beneficiary: { groups: contractors }
      command: grant @U024BE7LR debug on production:shop/ for 1h
    expect: { deny: contractors-change-nothing }
  - name: whoever lacks a right asks for it
    given: { who: { groups: staff }, command: grant me read-logs on production:payments/ for 2h because of an alarm }
    expect: { approvals: { need: "1 of shop or payments or platform", rules: access-for-a-time } }
  - name: a shell takes security as well, with a fresh sign-in
    given: { who: { groups: staff }, command: grant me debug on production:payments/ for 1h because of an alarm }
    expect: { approvals: { rules: [access-for-a-time, dangerous], stepUp: true } }
  - name: no releases on Friday afternoon
    given:
      who: { groups: [staff, shop] }
      verb: set image
      places: ["production:shop/deployment.apps/checkout"]
      at: 2026-11-20T16:00:00+01:00
    expect: { deny: friday }
  - name: the way back stays open
    given:
      who: { groups: [staff, shop] }
      verb: rollback
      places: ["production:shop/deployment.apps/checkout"]
      at: 2026-11-20T16:00:00+01:00
    expect: { approvals: { rules: shop } }
  - name: the last week of the quarter belongs to the books
    given:
      who: { groups: [staff, payments] }
      verb: apply
      places: ["production:payments/configmap/fees"]
      at: 2026-09-28T10:00:00+02:00
    expect: { deny: quarter-end }
  - name: whoever is on call breaks the glass for a rollback
    given:
      who: { groups: [staff, platform] }
      verb: breakglass
      waiting: rollback
      places: ["production:shop/deployment.apps/checkout"]
    expect: allow
  - name: and for nothing that is not a way back
    given:
      who: { groups: [staff, platform] }
      verb: breakglass
      waiting: apply
      places: ["production:shop/configmap/flags"]
    expect: deny
