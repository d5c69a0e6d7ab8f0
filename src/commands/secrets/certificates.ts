// `certificates`: shows when certificates expire, the most urgent first.

import { gapParts } from "../../changes/render/gaps.ts";
import { fullName } from "../../core/kube/kube.ts";
import { message, type Piece } from "../../core/messages/message.ts";
import { defineRead } from "../../core/verbs/action.ts";
import type { Problem } from "../../core/verbs/check.ts";
import { scope } from "../../core/verbs/params.ts";
import { rowLimit } from "../../core/verbs/row-limit.ts";
import { certificateKind, stuckForMs } from "../../kubernetes/cert-manager.ts";
import { isTrue } from "../../kubernetes/find-condition.ts";
import { formatTitle, shortName } from "../checks/findings/fixes.ts";
import {
  type ClusterCertificate,
  certificateHosts,
  expiryTime,
  findProblem,
  formatExpiry,
  readCertificates,
} from "./values/cluster-certificates.ts";
import { formatSurveyTitle, surveyClusters } from "./values/survey.ts";

const maxRows = 40;
const maxHosts = 3;

export const certificates = defineRead({
  name: "certificates",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show when certificates expire",
  examples: ["certificates", "certificates shop"],
  params: {
    target: scope({
      kinds: ["secrets", certificateKind],
      summary: "a cluster, a namespace, a Certificate or a TLS Secret; all if left out",
    }),
  },
  needs: ["clusters", "checks"],
  async observe(ports, { target }) {
    const found = await surveyClusters(ports, target, readCertificates);
    if (target.kind !== "object") return found;
    const { object } = target;
    const isTarget = ({ ref, secret }: ClusterCertificate) =>
      object.kind.group === "" ? secret === shortName(object) : fullName(ref) === fullName(object);
    return { ...found, items: found.items.filter(isTarget) };
  },
  answer(found, _args, { requestedAt: now, isFiltered = false }) {
    const all = found.items
      .map((held) => ({ held, problem: findProblem(held, now), endsAt: expiryTime(held) ?? 0 }))
      .sort((a, b) => Number(a.problem === null) - Number(b.problem === null) || a.endsAt - b.endsAt);
    const problemCount = all.filter(({ problem }) => problem !== null).length;
    const title = formatSurveyTitle("Certificates", found, problemCount);
    const rows = all
      .slice(0, rowLimit({ isFiltered }, maxRows))
      .map(({ held, problem }) => renderRow(held, problem, now));
    return message(title, [
      { kind: "heading", icon: problemCount + found.gaps.length > 0 ? "warn" : "ok", text: title },
      { kind: "list", rows, others: all.length - rows.length, toSee: "To see them, name a namespace." },
      ...gapParts(found),
    ]);
  },
});

function renderRow(held: ClusterCertificate, problem: Problem | null, now: number): readonly Piece[] {
  const { ref, managed } = held;
  const hosts = certificateHosts(held);
  const hostList =
    hosts.slice(0, maxHosts).join(", ") + (hosts.length > maxHosts ? ` and ${hosts.length - maxHosts} more` : "");
  const issuing = stuckForMs(managed, now) === null ? "being renewed now" : "its renewal is stuck";
  const renewal = managed === null ? "" : isTrue(managed, "Issuing") ? issuing : "cert-manager renews it";
  const details: Piece = { kind: "small", text: [[ref.cluster, hostList, renewal].filter(Boolean).join(" · ")] };
  if (problem === null)
    return [
      { kind: "text", icon: "ok", text: [`${formatTitle(ref)} ${formatExpiry(expiryTime(held) ?? now, now)}`] },
      details,
    ];
  const { message, isFailing, fix } = problem;
  return [
    { kind: "text", icon: isFailing ? "stop" : "warn", text: [message] },
    details,
    { kind: "buttons", buttons: [{ action: "run-command", label: fix.label, value: fix.command }] },
  ];
}
