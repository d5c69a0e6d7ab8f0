// Tests how a promotion is parsed and decided, and the checks of its configuration.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { decidePolicy } from "../../../src/approvals/policy/policy.ts";
import { buildSimulatedQuestion, casesContext, readCommand } from "../../../src/cli/policy-question.ts";
import { readGiven } from "../../../src/cli/policy-tests/given.ts";
import { given } from "../../../src/cli/policy-tests/schema.ts";
import { readConfig } from "../../../src/cli/settings.ts";
import { readSetting } from "../../../src/core/config/settings.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";

function load(policy: object, promotion: object = { environments: ["staging", "production"] }) {
  const file = {
    clusters: ["staging", "production"].map((name) => ({ name: `${name}-1`, environment: name, kubeconfig: "/k" })),
    channels: { approvals: "#approvals", audit: "#audit" },
    audit: { checkpoints: "/checkpoints" },
    policy,
    promotion,
  };
  return readConfig(writeTemporaryFile({ after }, "c.yaml", JSON.stringify(file)));
}

function decide(policy: object, healthy?: object): string {
  const config = load(policy);
  const one = readSetting(given, { command: "promote shop/web to production", ...(healthy && { healthy }) });
  const read = readGiven(one, [], casesContext(config));
  assert.deepEqual(read.problems, []);
  return decidePolicy(config.policy, buildSimulatedQuestion(config, read.given)).kind;
}

const allow = (when: object) => ({ name: "allowed", when, allow: true });
const all = allow({ actions: "change" });
const images = { verbs: ["promotion", "set image"], environments: "production" };
const halfAnHour = { in: "staging", for: "30m" };

test("only `to ENVIRONMENT` makes `promote` a promotion", () => {
  const verbOf = (text: string) => readCommand(text).verb ?? "refused";
  const lines = {
    "promote web": "promote",
    "promote web --full because we go to production": "promote",
    "promote web to production because it works": "promotion",
    "Promote web from staging to production -n shop": "promotion",
    "promote web to 100%": "refused",
    "promote web to stable": "refused",
    "promote web to production --full": "refused",
  };
  assert.deepEqual(Object.keys(lines).map(verbOf), Object.values(lines));
});

test("Guarantee (delivery): A promotion needs rules for itself and for “set image”, and no rule on “promote” allows it", () => {
  const verbs = [["promote", "promote*", "set image"], ["promotion"], ["promotion", "set image"]];
  assert.deepEqual(
    verbs.map((some) => decide({ rules: [allow({ verbs: some })] })),
    ["deny", "deny", "allow"],
  );
  const between = { from: "2026-01-01T00:00:00Z", until: "2099-01-01T00:00:00Z" };
  const freeze = { name: "releases", when: { verbs: "set image" }, between, reason: "No releases." };
  assert.equal(decide({ rules: [all], freezes: [freeze] }), "deny");
});

test("unknown health makes rules restrict, and allows nothing", () => {
  const allowing = [allow({ ...images, healthy: halfAnHour })];
  const denying = [all, { name: "first", when: { ...images, notHealthy: halfAnHour }, deny: "Staging first." }];
  for (const rules of [allowing, denying])
    assert.deepEqual(
      [{ staging: "30m" }, { staging: "29m59s" }, { production: "1h" }, undefined].map((one) => decide({ rules }, one)),
      ["allow", "deny", "deny", "deny"],
    );
});

test("a rule or an order that can't work is refused", () => {
  const rule = (when: object) => () => load({ rules: [allow({ ...images, healthy: halfAnHour, ...when })] });
  assert.throws(rule({ verbs: "apply" }), /asks about new images/);
  assert.throws(rule({ environments: undefined }), /would also hold in staging itself/);
  assert.throws(rule({ healthy: { in: "qa", for: "1m" } }), /unknown environment “qa”/);
  assert.throws(rule({ healthy: { in: "staging", for: "0s" } }), /no time at all/);
  assert.throws(() => load({ rules: [all] }, { environments: ["qa", "production"] }), /qa/);
  assert.throws(() => load({ rules: [all] }, { environments: ["staging", "production", "staging"] }), /listed twice/);
});

test("another order of environments needs approval", () => {
  const turned = load({ rules: [all] }, { environments: ["production", "staging"] });
  assert.notEqual(turned.policy.digest, load({ rules: [all] }).policy.digest);
});
