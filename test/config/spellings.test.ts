// Tests names that differ only in letter case or punctuation: a file with them is refused, and a stored policy gets stricter.

import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../src/approvals/policy/policy.ts";
import { isMisspelling } from "../../src/core/text/spelling.ts";
import { makePlace, makeQuestion } from "../approvals/make.ts";
import { runCli } from "../cli/capture.ts";
import { configText } from "../cli/config.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { asStored, errorsIn } from "./stored.ts";

const clusters = "clusters: [{ name: eu, environment: live }, { name: us, environment: live }]";
const groups = "groups: [{ name: sre, members: [U001, U002] }]";
const allowAll = "{ name: all, allow: true }";
const denies = (when: string, name = "no"): string => `{ name: ${name}, when: { ${when} }, deny: No. }`;
const file = (rules: readonly string[], sections = [clusters, groups]): string =>
  [...sections, `policy: { rules: [${rules.join()}] }`].join("\n");

const pairs = [
  "clusters: [{ name: eu-1, environment: live }, { name: EU1, environment: Live. }]",
  "groups: [{ name: sre, members: [U001] }, { name: SRE, members: [U002] }]",
];

test("what counts as another spelling", () => {
  const alike = ["live Live", "live live.", "eu-west eu_west", "eu-1 EU1", "eu-* EU_west", "*-eu west.EU."];
  const different = ["live live", "live alive", "1.10 11.0", "prod-* product", "* any", "- ."];
  for (const pair of [...alike, ...different]) {
    const [pattern = "", value = ""] = pair.split(" ");
    assert.equal(isMisspelling(pattern, value), alike.includes(pair), pair);
  }
});

test("Guarantee (policy): A file with two spellings of a name is refused, with both places", () => {
  const errors = errorsIn(file([allowAll], pairs));
  assert.match(errors, /:1: clusters\[1\]\.environment: “Live\.” differs from “live” \(clusters\[0\]\.environment\)/);
  assert.match(errors, /:1: clusters\[1\]\.name: “EU1” differs from “eu-1” \(clusters\[0\]\.name\)/);
  assert.match(errors, /:2: groups\[1\]\.name: “SRE” differs from “sre” \(groups\[0\]\.name\)/);

  const databases = (name: string, environment: string): string => {
    const entry = (keys: string) =>
      `{ ${keys}, url: "postgres://db/x", logins: { read: { user: r, passwordEnv: DB_READ } } }`;
    return `databases: [${entry("name: order-book, environment: live")}, ${entry(`name: ${name}, environment: ${environment}`)}]`;
  };
  const withDatabases = (text: string): string => errorsIn(file([allowAll], [clusters, text]));
  assert.match(
    withDatabases(databases("other", "LIVE")),
    /databases\[1\]\.environment: .*\(clusters\[0\]\.environment\)/,
  );
  assert.match(withDatabases(databases("orderbook", "live")), /databases\[1\]\.name: .*\(databases\[0\]\.name\)/);
});

test("a rule's own spelling is held to the configuration, and to the labels of other rules", () => {
  const cases = {
    "environments: Live": /when\.environments: “Live” differs from “live” \(clusters\[0\]\.environment\)/,
    "clusters: [us, 'E*']": /“E\*” differs from “eu” \(clusters\[0\]\.name\)/,
    "system: Prometheus": /“Prometheus” differs from “prometheus” \(the bot's own system\)/,
    "args: { cluster: EU }": /args\.cluster: “EU” differs from “eu”/,
    "labels: { tier: Gold }": /rules\[2\]\.when\.labels\.tier: “Gold” differs from “gold” \(policy\.rules\[1\]/,
    "withoutLabels: Tier": /“Tier” differs from “tier”/,
  };
  for (const [when, error] of Object.entries(cases))
    assert.match(errorsIn(file([allowAll, denies("labels: { tier: gold }", "gold"), denies(when)])), error);

  const renamed = "groups: [{ name: sre, was: SRE, members: [U001] }]";
  assert.equal(errorsIn(file([allowAll, denies("groups: SRE")], [clusters, renamed])), "");
});

test("Guarantee (policy): A stored policy restricts the other spelling of a name, and permits nothing for it", () => {
  const place = makePlace({ cluster: "EU1", environment: "Live.", labels: { Tier: "Gold" } });
  const question = makeQuestion({
    places: [place],
    args: { cluster: "EU1" },
    who: { userId: "U002", groups: ["SRE"], assurance: "directory" },
  });
  const decide = (...rules: readonly string[]) => decidePolicy(asStored(file(rules, pairs)).policy, question).kind;

  for (const when of [
    "environments: live",
    "environments: 'li*'",
    "clusters: eu-1",
    "groups: sre",
    "labels: { tier: gold }",
    "args: { cluster: eu-1 }",
    `if: 'place.environment == "live"'`,
    `if: '"sre" in who.groups'`,
  ]) {
    const asks = `{ name: asks, when: { ${when} }, approvals: { count: 1, from: anybody in the workspace } }`;
    const relaxes = `{ name: easy, when: { ${when} }, allow: true, replaces: no }`;
    assert.deepEqual([decide(allowAll, denies(when)), decide(allowAll, asks)], ["deny", "approvals"], when);
    assert.equal(decide(denies("verbs: rollback"), relaxes), "deny", when);
  }
  for (const when of ["withoutLabels: tier", `if: 'place.environment != "live"'`])
    assert.equal(decide(`{ name: easy, when: { ${when} }, allow: true }`), "deny", when);
  assert.equal(decide(allowAll, denies("labels: { tier: silver }")), "allow");
});

test("policy check and policy why refuse such a file, and commands for the running installation read it", async (t) => {
  const both = "  - { name: a, environment: live }\n  - { name: b, environment: Live }";
  const path = writeTemporaryFile(t, "c.yaml", configText({ dataDirectory: "/d", checkpoints: "/c", clusters: both }));
  for (const command of ["policy check", "policy why restart --on b:shop/deployment/cart"]) {
    const { code, err } = await runCli([...command.split(" "), "--config", path]);
    assert.notEqual(code, 0);
    assert.match(err, /:4: clusters\[1\]\.environment: “Live” differs from “live”/);
  }
  assert.equal((await runCli(["rbac", "--cluster", "a", "--config", path])).code, 0);
});
