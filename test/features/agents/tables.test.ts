// Tests that agents get the tables that programs rely on, whatever layout Slack's readers get.
import assert from "node:assert/strict";
import { test } from "node:test";
import { message } from "../../../src/core/messages/message.ts";
import { phoneTable } from "../../../src/core/messages/phone-table.ts";
import { messageLines } from "../../../src/features/agents/mcp/render.ts";
import { sendCommand } from "../../support/chat.ts";
import { callTool, textOf } from "../../support/mcp.ts";
import { ana } from "../../support/test-env.ts";
import { sharedWholeDemo } from "../../support/whole-demo.ts";

const rule = { name: "metrics", when: { actions: "read", system: "prometheus", groups: "engineers" }, allow: true };
const testEnv = await sharedWholeDemo((config) => {
  const policy = config.policy as { rules: object[] };
  return { ...config, policy: { ...policy, rules: [rule, ...policy.rules] } };
});

const tables: readonly (readonly [string, Record<string, string | boolean>, RegExp])[] = [
  ["status", { target: "shop" }, /^\| WORKLOAD\tREADY\tHEALTH\tIMAGES\n\| deploy\/checkout\t\d\/4\t/m],
  ["status", { target: "checkout" }, /^\| POD\tREASON\tRESTARTS\tSINCE\n\| checkout-\S+\t/m],
  [
    "history",
    { target: "checkout" },
    /^\| REVISION\tCREATED\tIMAGES\tCHANGE-CAUSE\n\| 42 \(current\).*\n\| 41\t.*v2\.41\.3/m,
  ],
  ["get", { kind: "pods", namespace: "shop" }, /^<untrusted.*\n\| NAME\tREADY\tSTATUS\tRESTARTS\tAGE$/m],
  ["events", { target: "shop" }, /^<untrusted.*\n\| LAST SEEN\tREASON\tMESSAGE\tOBJECT$/m],
  ["describe", { target: "checkout" }, /^\| LAST SEEN\tREASON\tMESSAGE$/m],
  ["metrics", { query: "errors", target: "checkout" }, /^\| LAST\tLOW\tHIGH\tCOURSE$/m],
  ["metrics", { query: "up", since: "1h" }, /^\| \w+\tLAST\tLOW\tHIGH\tCOURSE$/m],
];

test("each read gives an agent its table, also after a person has had the same answer", async () => {
  await testEnv.idle();
  assert.match(await sendCommand(testEnv, ana, "status shop"), /healthy workloads/);
  const agent = { url: testEnv.mcpUrl, token: testEnv.tokenFor(ana) };
  for (const [tool, args, table] of tables) assert.match(textOf(await callTool(agent, tool, args)), table);
  assert.match(textOf(await callTool(agent, "diagnose", { target: "checkout", why: true })), / \(\d+\)/);
});

test("columns that were moved or shortened for a phone reach an agent as they were", () => {
  const [columns, row] = [
    ["NAME", "NODE", "STATE"],
    ["checkout-rxp7gdc8nf-95m56", "ip-10-0-0-1.ec2.internal", "Failed"],
  ];
  for (const layout of [{ verdict: ["STATE"] }, { verdict: ["STATE"], shortName: "POD" }]) {
    const table = phoneTable({ columns, rows: [row] }, layout);
    assert.notDeepEqual(table.columns, columns);
    assert.deepEqual(messageLines(message("", [table])), [`| ${columns.join("\t")}`, `| ${row.join("\t")}`]);
  }
});
