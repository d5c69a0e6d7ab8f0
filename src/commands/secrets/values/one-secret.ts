// Finds the pods that use one Secret, and renders its source and which pods may still have its old value.
import { gapParts } from "../../../changes/render/gaps.ts";
import { type Gaps, joinGaps } from "../../../core/gaps.ts";
import { textAt } from "../../../core/json/json.ts";
import { type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import { code, type Message, message, type Piece, time } from "../../../core/messages/message.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { counted } from "../../../core/text/plural.ts";
import { isSynced } from "../../../kubernetes/external-secrets.ts";
import { listReadable } from "../../../kubernetes/live/in-clusters.ts";
import { formatTitle } from "../../checks/findings/fixes.ts";
import { formatSyncState, isFailing, type SecretInfo } from "./stored.ts";
import { type Survey, surveyClusters } from "./survey.ts";
import { type SecretUse, secretUse } from "./users.ts";

export interface SecretUser {
  readonly pod: ObjectRef;
  readonly use: SecretUse;
  readonly owner: string;
}

const maxRows = 20;

export function readUsers(
  ports: Pick<Ports, "clusters" | "checks">,
  { ref, name, written }: SecretInfo,
): Promise<Survey<SecretUser>> {
  return surveyClusters(ports, { kind: "object", object: ref }, async (listing) => {
    const { items, ...unread } = await listReadable(listing, "pods", {
      keep: (pod) => ({
        use: secretUse(pod, name, written),
        owner: textAt(pod, "metadata", "ownerReferences", 0, "kind"),
      }),
    });
    const users = items.flatMap(({ ref: pod, object }) => {
      const use = (["new", "old", "stopping"] as const).find((candidate) => candidate === object.use);
      return use === undefined ? [] : [{ pod, use, owner: textAt(object, "owner") }];
    });
    return { ...unread, items: users };
  });
}

function formatUsers({ items, gaps }: Survey<SecretUser>): string {
  const old = items.filter(({ use }) => use === "old").length;
  if (old > 0) return `${counted(old, "pod")} may still use the old value`;
  if (gaps.length > 0) return "not all pods could be read";
  if (items.length === 0) return "no pod mounts or reads it";
  return items.some(({ use }) => use === "stopping")
    ? "only stopping pods have the old value"
    : "every pod that uses it has the current value";
}

/**
 * Refuses unless the Secret is synced and no pod may still use its old value. The refusal names no pod, because everybody
 * who may list runs can read why a step failed.
 */
export function checkRotated({ ref, external }: SecretInfo, users: Survey<SecretUser>): Refusal | null {
  if (external !== null && !isSynced(external.object))
    return refuse(
      "not-confirmed",
      `${formatTitle(ref)} is not synced from its store, so it may hold an old value.`,
      `To see why: \`/ops secrets ${typedName(ref)}\``,
    );
  if (users.gaps.length === 0 && users.items.every(({ use }) => use !== "old")) return null;
  return refuse(
    "not-confirmed",
    `${formatTitle(ref)}: ${formatUsers(users)}.`,
    `To see which: \`/ops secrets ${typedName(ref)}\``,
  );
}

export function renderSecret(
  secret: SecretInfo,
  users: Survey<SecretUser>,
  { unread, now }: { readonly unread: Gaps; readonly now: number },
): Message {
  const { ref, written, external } = secret;
  const title = `${formatTitle(ref)}: ${isFailing(secret) ? "not synced from its store" : formatUsers(users)}`;
  const old = ["old", "stopping"].flatMap((state) => users.items.filter(({ use }) => use === state));
  const rows = old.slice(0, maxRows).map(({ pod, use, owner }): readonly Piece[] => {
    const state =
      use === "stopping"
        ? "is stopping"
        : written === null
          ? "may be older than the value"
          : "started before the last write";
    return [{ kind: "text", text: [code(pod.name), ` (${owner || "no controller"}) ${state}`] }];
  });
  return message(title, [
    { kind: "heading", icon: checkRotated(secret, users) === null ? "ok" : "warn", text: title },
    {
      kind: "fields",
      fields: [
        { label: "Last written", value: [written === null ? "unknown" : time(written)] },
        { label: "Pods started since", value: [`${users.items.length - old.length} of ${users.items.length}`] },
        ...(external === null ? [] : [{ label: "External Secrets", value: [formatSyncState(external, now)] }]),
      ],
    },
    { kind: "list", rows, others: old.length - rows.length, toSee: "Restart these first, then ask again." },
    ...gapParts(joinGaps([unread, users])),
    { kind: "small", text: ["Programs that read the Secret through the API, or have a copy of it, are not counted."] },
  ]);
}
