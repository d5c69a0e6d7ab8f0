// Tests that roles which could never be granted, or would not expire in time, are errors at their line.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import { catalogueManifests, grantedRoles } from "../../src/features/access/model/manifests.ts";

function load(access: string) {
  const text = [
    "clusters: [{ name: prod, environment: production }]",
    'channels: { approvals: "#a", audit: "#b" }',
    "audit: { checkpoints: /x }",
    "groups: [{ name: platform, members: [U001, U002] }]",
    "policy: { rules: [{ name: all, allow: true }] }",
    access,
  ].join("\n");
  return loadConfig(text, "c.yaml", { verbs: [], check: checkPolicy });
}

function errors(access: string): string {
  const config = load(access);
  return isConfigErrors(config) ? renderConfigErrors(config) : "none";
}

const role = (more: string) =>
  `access:\n  roles:\n    - name: logs\n      title: Logs\n${more.replace(/^/gm, "      ")}`;
const rule = (resources: string, verbs = "[get]") =>
  `rules: [{ apiGroups: [""], resources: ${resources}, verbs: ${verbs} }]`;

test("a catalogue loads with what is usual filled in", () => {
  const config = load(`${role(rule("pods/log"))}\n  admins: platform\n`);
  assert.ok(!isConfigErrors(config), JSON.stringify(config));
  assert.deepEqual(config.access, {
    namespace: "countersign-grants",
    admins: ["platform"],
    targets: [],
    roles: [
      {
        name: "logs",
        title: "Logs",
        bound: { kind: "ClusterRole", name: "countersign:grant:logs" },
        rules: [{ apiGroups: [""], resources: ["pods/log"], verbs: ["get"], resourceNames: [], nonResourceURLs: [] }],
        scope: "namespace",
        credentials: ["binding"],
        maxForMs: 4 * 3_600_000,
        allowStreams: false,
      },
    ],
  });
  const none = load("");
  assert.ok(!isConfigErrors(none) && none.access.roles.length === 0);
});

test("what could never be granted, or would not end in time, is refused with its line and why", () => {
  for (const [access, says] of [
    [
      role("clusterRole: view\nrole: x"),
      /c\.yaml:8: access\.roles\[0\]: .*exactly one of clusterRole, role, rules; it has clusterRole and role/,
    ],
    [role("scope: namespace"), /it has none/],
    [role("rules: []"), /has no rules/],
    [role("clusterRole: system:masters"), /c\.yaml:10: .*“system:masters” is one of the cluster's own roles/],
    [role("role: x\nscope: cluster"), /A Role belongs to one namespace/],
    [role("clusterRole: view\non: okta"), /There is no system “okta”; .*kubernetes/],
    [role("clusterRole: view\nmaxFor: 0s"), /c\.yaml:11: .*at least one minute/],
    [role("clusterRole: view\nmaxFor: 9m\ncredential: token"), /must be at least 10m/],
    [`${role("clusterRole: view\ncredential: token")}\n  maxFor: 5m`, /access\.maxFor: .*must be at least 10m/],
    [role("clusterRole: view\ncredential: password"), /no credential “password”; there is binding, token/],
    [role(rule('["*"]')), /rules\[0\]\.resources: A wildcard also allows what is added/],
    [role(rule("pods", '["*"]')), /rules\[0\]\.verbs: A wildcard/],
    [role(rule("pods/exec", "[create]")), /allows pods\/exec\. Their open streams continue/],
    [
      `${role("clusterRole: view")}\n    - name: logs\n      title: Again\n      clusterRole: edit`,
      /two roles named “logs”/,
    ],
    [`${role("clusterRole: view")}\n  admins: nobody`, /There is no group “nobody”; there is platform/],
    [role("clusterRole: view\ncolour: red"), /“colour” is not known here/],
  ] as const)
    assert.match(errors(access), says, access);
  assert.equal(errors(role(`${rule("pods/exec", "[create]")}\nallowStreams: true`)), "none");
});

test("the cluster's side is generated: roles with their rules, and which of them are bound where", () => {
  const config = load(role(`${rule("pods/log")}\nmaxFor: 1h`));
  assert.ok(!isConfigErrors(config));
  assert.deepEqual(catalogueManifests(config.access), [
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: { name: "countersign:grant:logs" },
      rules: [{ apiGroups: [""], resources: ["pods/log"], verbs: ["get"] }],
    },
  ]);
  const names = { clusterRoles: ["countersign:grant:logs"], roles: [], wide: [] };
  assert.deepEqual(grantedRoles(config.access), { ...names, accounts: null }, "no account where there is no token");
  const wide = load(role(`${rule("nodes")}\nscope: cluster\ncredential: token`));
  assert.ok(!isConfigErrors(wide));
  const bound = { clusterRoles: [], roles: [], wide: ["countersign:grant:logs"], accounts: "countersign-grants" };
  assert.deepEqual(grantedRoles(wide.access), bound);
});

const mapped = (users: object) => `access: { clusterUsers: ${JSON.stringify(users)} }\n`;

test("Guarantee (access): Nobody maps to a cluster user that is reserved for Kubernetes, a bot or an account", () => {
  const bots = ["countersign", "Countersign:x", "countersign.team-b:approved:grant", "countersign-watches.team-b"];
  for (const user of ["system:admin", "SYSTEM:serviceaccount:a:b", ...bots])
    assert.match(errors(mapped({ U001: user })), /c\.yaml:6: access\.clusterUsers\.U001: .* is reserved/, user);
  for (const user of [" system:admin", "ana ", "a  b", "ana\n", "\u0455ystem:admin"])
    assert.match(errors(mapped({ U001: user })), /printable ASCII/, user);
  const accounts = "accounts: [{ name: reports, title: Reports, user: robot }]";
  assert.match(errors(mapped({ U001: "Robot" }) + accounts), /the user of the account “reports”/);
});

test("cluster users are listed by member id, each in one spelling", () => {
  assert.match(errors(mapped({ "ana@example.com": "ana" })), /is not a Slack member id/);
  assert.match(errors(mapped({ U001: "ana", U002: "Ana" })), /differ only in case/);
  for (const user of ["Ana Lima", "arn:aws:iam::1:user/ana", "https://id.example#1", "countersign.fan@example.com"])
    assert.equal(errors(mapped({ U001: user, U002: user })), "none");
});

test("roles that nobody can get are warned of", () => {
  const warnings = (more: string, users = "\n  clusterUsers: { U001: ana }") => {
    const config = load(role(`clusterRole: view${more}`) + users);
    assert.ok(!isConfigErrors(config));
    return (config.warnings ?? []).filter((line) => line.includes("access.roles")).join("\n");
  };
  assert.match(warnings("", ""), /Nobody can get a grant.*access\.clusterUsers/);
  assert.match(warnings("\ncredential: token"), /Nobody can get a token for role “logs”/);
  assert.equal(warnings(""), "");
});
