// Renders the `describe` summary of a ResourceQuota, with the fullest resources first.

import { at, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Part } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import { parseQuantity } from "../../../kubernetes/quantity.ts";
import { formatPercent } from "./node.ts";
import { fieldsPart } from "./related.ts";

export function quotaParts(quota: KubeObject): readonly Part[] {
  const hard = Object.keys({ ...mapAt(quota, "spec", "hard"), ...mapAt(quota, "status", "hard") });
  const amounts = hard.map((resource) => {
    const limit = textAt(quota, "status", "hard", resource) || textAt(quota, "spec", "hard", resource);
    const used = textAt(quota, "status", "used", resource);
    const [part, all] = [parseQuantity(used) ?? 0, parseQuantity(limit) ?? 0];
    return { resource, used, limit, part, all, share: all > 0 ? part / all : part > 0 ? 1 : 0 };
  });
  const full = amounts.filter(({ part, all, used }) => used !== "" && part >= all).map(({ resource }) => resource);
  const scopes = listAt(quota, "spec", "scopes").map(String);
  const state: Part =
    full.length === 0
      ? { kind: "text", icon: "ok", text: ["Nothing is used up."] }
      : { kind: "text", icon: "stop", text: [`Used up: ${full.join(", ")}`] };
  const rows = amounts
    .toSorted((a, b) => b.share - a.share)
    .map(({ resource, used, limit, part, all }) => [resource, used || "unknown", limit, formatPercent(part, all)]);
  const isScoped = scopes.length > 0 || at(quota, "spec", "scopeSelector") !== undefined;
  return [
    state,
    phoneTable({ columns: ["RESOURCE", "USED", "HARD", "%"], rows }, { verdict: ["%"] }),
    ...(isScoped ? [fieldsPart([["Only for pods that are", scopes.join(", ") || "chosen by its scopeSelector"]])] : []),
  ];
}
