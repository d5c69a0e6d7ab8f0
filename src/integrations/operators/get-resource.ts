// `resource get`: lists a workspace's resources in the columns of dataos-ctl, or shows one with its spec and run.

import { type Button, type Message, message, type Part } from "../../core/messages/message.ts";
import { phoneTable, type TableLayout } from "../../core/messages/phone-table.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { maskStored } from "../../core/secrets/mask-by-origin.ts";
import { redactedMask } from "../../core/secrets/secrets.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { counted } from "../../core/text/plural.ts";
import { optionalParsedWord } from "../../core/verbs/params.ts";
import { defaultWorkspace, readName, resourceCommand, workspaceParam } from "./params.ts";
import { isRunning } from "./plan-resource.ts";
import { type Registry, readRegistry, resourceId } from "./registry.ts";
import {
  type FoundResource,
  findResource,
  type ListedResource,
  listResources,
  missingResourceRefusal,
} from "./resources.ts";
import { system } from "./system.ts";

const columns = ["NAME", "VERSION", "TYPE", "WORKSPACE", "STATUS", "RUNTIME", "OWNER"];
const layout: TableLayout = {
  verdict: ["RUNTIME", "STATUS"],
  isProblem: ([, , , , status, runtime]) => status !== "active" || runtime === "failed",
};

interface ResourceList {
  readonly registry: Registry;
  readonly listed: readonly ListedResource[];
}

export const getResource = system.read({
  name: "resource get",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "List the resources of a workspace, or show one",
  examples: ["resource get -w public", "resource get nightly-orders"],
  params: {
    name: optionalParsedWord({ usage: "NAME", summary: "one resource, with its spec and its run" }, readName),
    workspace: workspaceParam,
  },
  async observe(connected, { name, workspace = defaultWorkspace }): Promise<FoundResource | ResourceList | Refusal> {
    if (name !== undefined) return findResource(connected, { name, workspace });
    const registry = await readRegistry(connected);
    return isRefusal(registry)
      ? registry
      : { registry, listed: await listResources(connected, registry.operators, workspace) };
  },
  answer: (facts, { workspace = defaultWorkspace }, server) =>
    "state" in facts ? renderDetails(facts, server.name) : renderTable(facts, workspace),
});

function renderTable({ registry, listed }: ResourceList, workspace: string): Message {
  const owners = new Map<string, string>();
  const formatOwner = (owner: string) => owners.get(owner) ?? owners.set(owner, oneLine(owner, 40)).get(owner) ?? "";
  const rows: string[][] = [];
  const seen = new Set<string>();
  const unanswered = new Map<string, string>();
  for (const { server, rows: answered } of listed) {
    const type = `${server.operator.name}/${server.type.name}`;
    if (isRefusal(answered)) unanswered.set(type, answered.message);
    for (const row of isRefusal(answered) ? [] : answered) {
      rows.push([row.name, row.version, type, workspace, row.status, row.runtime, formatOwner(row.owner)]);
      seen.add(row.name);
    }
  }
  // The registry also knows the names of resources whose operator is down.
  const prefix = `${workspace}/`;
  for (const id of Object.keys(registry.claims)) {
    const name = id.slice(prefix.length);
    if (!id.startsWith(prefix) || seen.has(name)) continue;
    const type = registry.claims[id]?.slice(0, 2).join("/") ?? "";
    rows.push([name, "", type, workspace, unanswered.has(type) ? "unknown" : "missing", "unknown", ""]);
  }
  rows.sort((a, b) => ((a[0] ?? "") < (b[0] ?? "") ? -1 : 1));
  const summary = `${counted(rows.length, "resource")} in the workspace ${workspace}`;
  const reasons = [...new Set(unanswered.values())];
  const warnings = [
    ...reasons.slice(0, 5),
    ...(reasons.length > 5 ? [`${counted(reasons.length - 5, "more operator")} did not answer.`] : []),
  ];
  return message(summary, [
    ...warnings.map((message): Part => ({ kind: "text", icon: "warn", text: [message] })),
    rows.length === 0
      ? { kind: "text", icon: "info", text: [`${summary}.`] }
      : phoneTable({ caption: summary, columns, rows }, layout),
  ]);
}

function renderDetails(found: FoundResource, instance: string): Message | Refusal {
  const { operator, type, state } = found;
  const { resource, run, doubt } = state;
  if (resource === null || run === null) return missingResourceRefusal(found);
  const summary = `${resourceId(state)}: ${doubt === "" ? run.runtime : `last seen ${run.runtime}`}`;
  const icon = doubt !== "" ? "warn" : run.runtime === "succeeded" ? "ok" : isRunning(found) ? "run" : "warn";
  const fields = [
    ["Type", `${operator.name}/${type.name}`],
    ["Status", state.status],
    ["Owner", resource.owner],

    ["Version", resource.version],
    ["Tags", resource.tags.join(", ")],
    ["Description", resource.description],
  ].flatMap(([label = "", value = ""]) => (value === "" ? [] : [{ label, value: [oneLine(value, 500)] }]));
  const metadata = Object.entries(run.metadata)
    .slice(0, 20)
    .map(([key, value]) => oneLine(`${key}: ${value}`, 500));
  const [label, verb] = isRunning(found) ? ["Stop", "stop"] : ["Re-run", "rerun"];
  const instanceFlag = instance === system.name ? "" : ` --instance ${instance}`;
  const button: Button = { action: "run-command", label, value: `${resourceCommand(verb, state)}${instanceFlag}` };
  const parts: readonly (Part | false)[] = [
    { kind: "heading", icon, text: summary },
    doubt !== "" && { kind: "text", text: [`Its state is not confirmed: ${oneLine(doubt, 500)}`] },
    run.says !== "" && { kind: "quote", by: operator.name, text: oneLine(run.says, 500) },
    { kind: "fields", fields },
    metadata.length > 0 && { kind: "code", text: metadata.join("\n") },
    { kind: "code", text: `spec: ${JSON.stringify(maskStored(resource.spec, redactedMask), null, 2)}` },
    type.isRunnable && { kind: "buttons", buttons: [button] },
  ];
  return message(
    summary,
    parts.filter((part) => part !== false),
  );
}
