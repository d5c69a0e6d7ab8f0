// `secrets`: shows the names, ages and sync state of Secrets, or who uses one Secret. It never shows a value.

import { gapParts } from "../../changes/render/gaps.ts";
import { retypePart } from "../../core/hint.ts";
import { fullName, typedName } from "../../core/kube/kube.ts";
import { code, type Message, message, type Piece } from "../../core/messages/message.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { formatKubectlAge } from "../../core/time/format-age.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { onOff, scope } from "../../core/verbs/params.ts";
import { rowLimit } from "../../core/verbs/row-limit.ts";
import { refuseGone } from "../../kubernetes/live/live.ts";
import { checkRotated, readUsers, renderSecret, type SecretUser } from "./values/one-secret.ts";
import { formatSyncState, isFailing, readSecretInfos, type SecretInfo } from "./values/stored.ts";
import { formatSurveyTitle, type Survey, surveyClusters } from "./values/survey.ts";

interface Facts extends Survey<SecretInfo> {
  /** Set if the command named one Secret. */
  readonly users?: Survey<SecretUser>;
}

const maxRows = 40;

export const secrets = defineRead({
  name: "secrets",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show Secrets and their ages, never their values",
  examples: ["secrets", "secrets shop", "secrets portal/secret/database"],
  params: {
    target: scope({ kinds: ["secrets"], summary: "a cluster, a namespace or a Secret; all if left out" }),
    verify: onOff("fail if a pod may still use the Secret's old value; for runbooks"),
  },
  needs: ["clusters", "checks"],
  async observe(ports, { target, verify }): Promise<Facts | Refusal> {
    const secretRef = target.kind === "object" ? target.object : null;
    if (verify && secretRef === null)
      return refuse("missing-argument", "--verify needs one Secret.", retypePart("secrets secret/NAME --verify"));
    const found = await surveyClusters(ports, target, (listing) => readSecretInfos(listing, secretRef?.name ?? null));
    if (secretRef === null) return found;
    const [secretInfo] = found.items;
    if (secretInfo !== undefined) return { ...found, users: await readUsers(ports, secretInfo) };
    if (found.gaps.length === 0) return refuseGone(secretRef);
    return refuse(
      "not-confirmed",
      `${fullName(secretRef)} could not be read. ${found.gaps[0]}`,
      "What you may see: `/ops secrets`",
    );
  },
  answer({ users, ...found }, { verify }, { requestedAt: now, isFiltered = false }) {
    const [secretInfo] = found.items;
    if (users === undefined || secretInfo === undefined)
      return renderList(found, now, rowLimit({ isFiltered }, maxRows));
    if (!verify) return renderSecret(secretInfo, users, { unread: found, now });
    const text = `Verified: no pod keeps an old value of ${secretInfo.name}.`;
    return checkRotated(secretInfo, users) ?? message(text, [{ kind: "text", icon: "ok", text: [text] }]);
  },
});

/** Failing Secrets come first, then the least recently written. */
function renderList(found: Survey<SecretInfo>, now: number, limit: number): Message {
  const all = found.items.toSorted(
    (a, b) => Number(isFailing(b)) - Number(isFailing(a)) || (a.written ?? now) - (b.written ?? now),
  );
  const failingCount = all.filter(isFailing).length;
  const title = formatSurveyTitle("Secrets", found, failingCount);
  const rows = all.slice(0, limit).map((secret) => renderRow(secret, now));
  return message(title, [
    { kind: "heading", icon: failingCount + found.gaps.length > 0 ? "warn" : "ok", text: title },
    { kind: "list", rows, others: all.length - rows.length, toSee: "To see them, name a namespace or a Secret." },
    ...gapParts(found),
  ]);
}

function renderRow(secretInfo: SecretInfo, now: number): readonly Piece[] {
  const { ref, created, written, external } = secretInfo;
  const facts = [
    created === null ? "" : `${formatKubectlAge(now - created)} old`,
    written === null || written === created ? "" : `written ${formatKubectlAge(now - written)} ago`,
    external === null ? "" : formatSyncState(external, now),
  ];
  const text = [code(typedName(ref)), ` ${facts.filter(Boolean).join(" · ")}`];
  if (external === null || !isFailing(secretInfo)) return [{ kind: "text", text }];
  return [
    { kind: "text", icon: "warn", text },
    {
      kind: "buttons",
      buttons: [{ action: "run-command", label: "Refresh", value: `refresh ${typedName(external.ref)}` }],
    },
  ];
}
