// Renders what one app's status lists: its objects, and its past syncs.

import { type JsonObject, listAt, mapAt, numberAt, textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import { type Message, message, type Part } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import {
  appTitle,
  formatRevision,
  isArgo,
  safeLine,
  shortRevision,
  syncsByItself,
} from "../../../kubernetes/gitops/app.ts";
import { inventory } from "../../../kubernetes/gitops/inventory.ts";
import type { Live } from "../../../kubernetes/live/live.ts";

const noObjects: Part = { kind: "text", text: ["Its status lists no objects."] };

export function objectParts(app: JsonObject): readonly Part[] {
  const columns = ["NAME", "KIND", "NAMESPACE"];
  const rows = inventory(app).map(({ name, kind, namespace }) => [name, kind, namespace ?? ""]);
  if (!isArgo(app)) return [rows.length === 0 ? noObjects : { kind: "table", columns, rows }];
  const paths = [["name"], ["kind"], ["namespace"], ["status"], ["health", "status"]];
  const table = {
    columns: [...columns, "STATUS", "HEALTH"],
    rows: listAt(app, "status", "resources").map((item) => paths.map((path) => textAt(item, ...path))),
  };
  const layout = { verdict: ["HEALTH", "STATUS"], isProblem: (row: readonly string[]) => row.includes("OutOfSync") };
  return [argoFields(app), rows.length === 0 ? noObjects : phoneTable(table, layout)];
}

/** Has the labels of `argocd app get`, which runbooks search for. */
function argoFields(app: JsonObject): Part {
  const operation = mapAt(app, "status", "operationState");
  const facts = {
    "Sync Status": textAt(app, "status", "sync", "status"),
    "Health Status": textAt(app, "status", "health", "status"),
    "Sync Policy": syncsByItself(app) ? "Automated" : "Manual",
    Operation: ["phase", "finishedAt", "message"].flatMap((key) => textAt(operation, key) || []).join(" · "),
  };
  const fields = Object.entries(facts).map(([label, value]) => ({ label, value: [safeLine(value) || "none"] }));
  return { kind: "fields", fields };
}

/** `id` picks one sync, by Argo CD's number or as `previous`. */
export function historyMessage({ object, ref }: Live, id: string | undefined): Message | Refusal {
  const name = fullName(ref);
  if (!isArgo(object))
    return refuse("wrong-kind", "Only Argo CD numbers its syncs.", `For this app: \`/ops events ${name}\``);
  const all = listAt(object, "status", "history")
    .toReversed()
    .map((sync) => ({
      id: String(numberAt(sync, 0, "id")),
      revision: formatRevision(sync),
      date: textAt(sync, "deployedAt"),
    }));
  const syncs = all.filter((sync, at) => id === undefined || sync.id === id || (id === "previous" && at === 1));
  const [first] = syncs;
  if (first === undefined) {
    const hint = all.length === 0 ? `Its state: \`/ops apps ${name}\`` : `Its syncs: \`/ops apps ${name} --history\``;
    return refuse("no-such-revision", `${appTitle(object)} has no ${id === undefined ? "past" : "such"} sync.`, hint);
  }
  const title = `${id === undefined ? "Syncs" : `Sync ${first.id}`} of ${appTitle(object)}`;
  const rows = syncs.map((sync) => [sync.id, safeLine(shortRevision(sync.revision)), sync.date]);
  const suspends = syncsByItself(object);
  const label = `Sync to this revision${suspends ? " and suspend" : ""}`;
  const value = `sync ${name} --to ${first.revision}`;
  const hasButton = id !== undefined && /^\w[\w.,+:-]{0,500}$/.test(first.revision);
  return message(title, [
    { kind: "heading", text: title },
    { kind: "table", columns: ["ID", "REVISION", "DATE"], rows },
    ...(hasButton ? [{ kind: "buttons", buttons: [{ action: "run-command", label, value }] } as const] : []),
  ]);
}
