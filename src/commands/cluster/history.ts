// `history`: lists the revisions that a workload can be rolled back to.

import { badRevisionRisks } from "../../changes/drafts/bad-revision.ts";
import { riskParts } from "../../changes/render/request.ts";
import { fullName, type ObjectRef } from "../../core/kube/kube.ts";
import { message, type Part } from "../../core/messages/message.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { target } from "../../core/verbs/params.ts";
import type { Revision } from "../../kubernetes/history.ts";
import { shortImage } from "../../kubernetes/images.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { readReferred } from "../../kubernetes/live/rollouts.ts";
import { listMarkedRevisions } from "./workloads/bad-revisions.ts";
import { clock } from "./workloads/events.ts";
import { workloads } from "./workloads/workloads.ts";

export const history = defineRead({
  name: "history",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "List revisions to roll back to",
  examples: ["history checkout", "history shop/sts/cart"],
  params: {
    target: target({ kinds: workloads, scope: "object", summary: "the workload or Rollout" }),
  },
  needs: ["clusters", "pastChanges"],
  observe: async (ports, args): Promise<{ ref: ObjectRef; revisions: readonly Revision[] } | Refusal> => {
    const live = await readLive(ports.clusters, args.target);
    if (isRefusal(live)) return live;
    const referred = await readReferred(ports.clusters, live);
    const revisions = await listMarkedRevisions(ports, referred === null ? live : { ...live, referred });
    return isRefusal(revisions) ? revisions : { ref: live.ref, revisions };
  },
  answer: ({ ref, revisions }) => {
    const name = fullName(ref);
    if (revisions.length === 0)
      return refuse("no-history", `${name} has no revision history.`, `Its events: \`/ops events ${name}\``);
    const newest = revisions.at(-1);
    const rows = revisions
      .toReversed()
      .map((one) => [
        `${one.revision}${one === newest ? " (current)" : ""}${one.problem === undefined ? "" : " (bad)"}`,
        clock(one.createdAt),
        one.images.map(shortImage).join(", "),
        one.changeCause,
      ]);
    const parts: Part[] = [
      { kind: "heading", icon: "info", text: `History of ${name}` },
      { kind: "table", columns: ["REVISION", "CREATED", "IMAGES", "CHANGE-CAUSE"], rows },
      ...riskParts(
        revisions
          .toReversed()
          .flatMap((one) => badRevisionRisks(`revision ${one.revision}`, one.revision, one.problem)),
      ),
    ];
    if (revisions.length > 1)
      parts.push({
        kind: "buttons",
        buttons: [{ action: "run-command", label: "Plan a rollback", value: `rollback ${name} --dry-run` }],
      });
    return message(`${revisions.length} revisions of ${name}`, parts);
  },
});
