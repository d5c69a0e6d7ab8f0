// Tests `get resource` in the configuration: it means Kubernetes without operators, and is refused with them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { loadContext } from "../../src/app/load-context.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";

const example = parse(readFileSync("countersign.example.yaml", "utf8"));
const operators = [{ url: "tls://nats.example.com:4222" }];

function problems(command: string, more: object): readonly string[] {
  const file = {
    ...example,
    accounts: [{ name: "robot", title: "Robot", user: "robot" }],
    reports: [{ name: "daily", account: "robot", channel: "#general", command, days: ["mon"], at: "07:00" }],
    runbooks: [{ name: "look", title: "Look", version: 1, account: "robot", steps: [{ name: "look", command }] }],
    ...more,
  };
  const config = loadConfig(stringify(file), "c.yaml", loadContext);
  return isConfigErrors(config) ? config.errors.map((one) => JSON.stringify(one)) : [];
}

test("a report and a runbook are told the verb's own name", () => {
  for (const [command, says] of [
    ["get resource -w public", /Write “resource get -w public”\./],
    ["get operators", /Write “operator get”\. For a kind in Kubernetes, write “kubectl get operators”/],
  ] as const) {
    const all = problems(command, { operators });
    assert.equal(all.length, 2, all.join("\n"));
    for (const one of all) assert.match(one, says);
  }
  for (const command of ["resource get -w public", "kubectl get operators", "dataos-ctl get -t workflow -w public"])
    assert.deepEqual(problems(command, { operators }), []);
});

test("without operators, get operators stays the kind in Kubernetes", () => {
  assert.deepEqual(problems("get operators", {}), []);
});
