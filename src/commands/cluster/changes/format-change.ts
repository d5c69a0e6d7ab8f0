// Formats a recent change as a short phrase that follows the object's name.
import type { RecentChange } from "../../../core/ports/recent-changes.ts";
import { visible } from "../../../core/text/visible.ts";

type ChangeSummary = Pick<RecentChange, "kind" | "what" | "from" | "to">;

/** Drops a repeated image name, because `checkout:v1 → v2` is faster to read. */
function withoutSameName(from: string, to: string): string {
  const name = /^[^:@,]+:(?=[^:@,]+$)/.exec(to)?.[0] ?? "";
  return name !== "" && from.startsWith(name) && !from.includes(",") ? to.slice(name.length) : to;
}

export function formatRecentChange({ kind, what, from = "", to = "" }: ChangeSummary): string {
  const isNode = kind === "Node";
  switch (what) {
    case "created":
      if (isNode) return "joined the cluster";
      return to === "" ? "was created" : `was created with ${visible(to)}`;
    case "deleted":
      return isNode ? "left the cluster" : "was deleted";
    case "changed":
      return "was changed";
    case "image":
      return `got a new image: ${visible(from)} → ${visible(withoutSameName(from, to))}`;
    case "template":
      return "got a new pod template with the same images";
    case "restarted":
      return "was restarted";
    case "scaled":
      return `was scaled from ${from} to ${to}`;
    case "paused":
      return "was paused";
    case "resumed":
      return "was resumed";
    case "cordoned":
      return "was cordoned";
    case "uncordoned":
      return "was uncordoned";
    case "not-ready":
      return "was not ready";
    case "ready":
      return "became ready";
    case "deployed":
      return `was deployed as revision ${to}`;
    case "failed":
      return `failed in revision ${to}`;
    case "uninstalled":
      return "was uninstalled";
  }
}
