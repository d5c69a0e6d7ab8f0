// Tests how a plan is exposed as an MCP task.
import assert from "node:assert/strict";
import { test } from "node:test";
import { at, textAt } from "../../../../src/core/json/json.ts";
import type { PlanView } from "../../../../src/core/ports/agents.ts";
import { type Refusal, refuse } from "../../../../src/core/refusal.ts";
import { callTool, resultOf, rpc, withTasks } from "../../../support/mcp.ts";
import { plan, startMcpHarness } from "./harness.ts";

const proposal = { command: "rollback checkout", reason: "it crashes" };
const taskId = plan.id;

test("only a request that declares the extension gets a task", async (t) => {
  const { ana } = await startMcpHarness(t);
  const task = await callTool({ ...ana, capabilities: withTasks }, "propose_change", proposal);
  assert.deepEqual(
    ["resultType", "taskId", "status"].map((key) => at(task, key)),
    ["task", plan.id, "working"],
  );
  assert.match(textAt(task, "statusMessage"), new RegExp(`${plan.digest}.*Needs: 2 of platform.*\\+ v1`, "s"));
  const others = [
    await callTool(ana, "propose_change", proposal),
    await callTool(
      { ...ana, capabilities: { tasks: { requests: { tools: { call: {} } } } } },
      "propose_change",
      proposal,
    ),
    await resultOf({ ...ana, era: "2025" }, "tools/call", {
      name: "propose_change",
      arguments: proposal,
      task: { ttl: 1 },
    }),
    await callTool({ ...ana, capabilities: withTasks }, "get_plan", { plan_id: plan.id }),
  ];
  for (const one of others)
    assert.deepEqual([at(one, "taskId"), at(one, "structuredContent", "plan_id")], [undefined, plan.id]);
  assert.equal(at((await rpc(ana, "tasks/get", { taskId })).json, "error", "code"), -32_021);
});

test("a task is its plan: only done is a result without an error", async (t) => {
  let now = plan;
  const { ana } = await startMcpHarness(t, { plan: async () => now });
  const cases = [
    ...(["pending", "approved", "verifying"] as const).map((state) => [state, "working", undefined] as const),
    ...(["denied", "expired", "failed", "unconfirmed", "unknown"] as const).map(
      (state) => [state, "completed", true] as const,
    ),
    ["done", "completed", false],
    ["cancelled", "cancelled", undefined],
  ] as const;
  for (const [state, status, isError] of cases) {
    now = { ...plan, state, isOver: status !== "working" };
    const task = await resultOf({ ...ana, capabilities: withTasks }, "tasks/get", { taskId });
    assert.deepEqual([at(task, "status"), at(task, "result", "isError")], [status, isError], state);
  }
});

test("a cancellation that comes too late is acknowledged; one that is refused while it could work is an error", async (t) => {
  let now: PlanView | Refusal = { ...plan, state: "executing" };
  const { ana } = await startMcpHarness(t, {
    plan: async () => now,
    withdraw: async () => refuse("busy", "Too many.", "Wait."),
  });
  const code = async (method: string) =>
    at((await rpc({ ...ana, capabilities: withTasks }, method, { taskId, inputResponses: {} })).json, "error", "code");
  assert.equal(await code("tasks/cancel"), undefined);
  now = plan;
  assert.equal(await code("tasks/cancel"), -32_603);
  now = refuse("busy", "Too many.", "Wait.");
  assert.equal(await code("tasks/get"), -32_603);
  now = refuse("no-such-request", "There is none.", "Use another id.");
  for (const method of ["tasks/get", "tasks/update", "tasks/cancel"]) assert.equal(await code(method), -32_602);
});
