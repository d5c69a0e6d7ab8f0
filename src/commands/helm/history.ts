// `helm history`: lists every stored revision of a release.

import { badRevisionRisks } from "../../changes/drafts/bad-revision.ts";
import { riskParts } from "../../changes/render/risks.ts";
import { bold, message, type Part, type Piece } from "../../core/messages/message.ts";
import type { RevisionHead } from "../../core/ports/helm.ts";
import { isRefusal } from "../../core/refusal.ts";
import { formatKubectlAge } from "../../core/time/format-age.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { revisionOption } from "../../core/verbs/revision-option.ts";
import { releaseParams } from "../../features/helm/model/release.ts";
import { findProblem } from "./releases/bad-revisions.ts";
import { findReadableRelease, looksAtRelease, readNeeds, readSummaries } from "./releases/reading.ts";

const maxDetailedRevisions = 10;

export const helmHistory = defineRead({
  name: "helm history",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "List the revisions of a Helm release",
  examples: ["helm history blog -n web"],
  params: releaseParams,
  needs: [...readNeeds, "pastChanges"],
  looksAt: looksAtRelease,
  observe: async (ports, args) => {
    const found = await findReadableRelease(ports, args);
    if (isRefusal(found)) return found;
    const newest = found.history.slice(0, maxDetailedRevisions);
    const summaries = await readSummaries(found.helm, newest);
    const cached = {
      history: newest,
      helm: { summary: async (head: RevisionHead) => summaries[newest.indexOf(head)] ?? found.helm.summary(head) },
    };
    const problems = await Promise.all(newest.map((head) => findProblem(cached, head, ports.pastChanges)));
    return { ...found, summaries, problems };
  },
  revisions: ({ history, summaries, problems }, now) =>
    history.map((head, index) =>
      revisionOption(
        { ...head, runs: [summaries[index]?.chart ?? head.status], problem: problems[index], isCurrent: index === 0 },
        now,
      ),
    ),
  revisionVersions: ({ history, summaries }) =>
    history.map(({ revision }, index) => {
      const { chart = "", appVersion = "" } = summaries[index] ?? {};
      const versions = [chart.replace(/-(?=v?\d+\.\d+\.\d)/, ":"), appVersion && `app:${appVersion}`];
      return { revision, name: "", versions: versions.filter((text) => text.includes(":")), containers: 0 };
    }),
  answer: ({ title, history, summaries, problems }, _args, { requestedAt }) => {
    const rows = history.map(({ revision, status, createdAt }, index): readonly Piece[] => {
      const { chart = "", description = "" } = summaries[index] ?? {};
      const age = `${formatKubectlAge(requestedAt - createdAt)} ago`;
      return [
        {
          kind: "text",
          text: [bold(`${revision}${problems[index] ? " (bad)" : ""}`), ` ${status} ${chart}`.trimEnd()],
        },
        { kind: "small", text: [description === "" ? age : `${age} · ${description}`] },
      ];
    });
    const parts: Part[] = [
      { kind: "heading", icon: "info", text: `History of ${title}` },
      { kind: "list", rows, toSee: "They are older." },
      ...riskParts(
        history.flatMap(({ revision }, index) => badRevisionRisks(`revision ${revision}`, revision, problems[index])),
      ),
    ];
    if (rows.length > maxDetailedRevisions)
      parts.push({ kind: "small", text: [`Details are shown for the newest ${maxDetailedRevisions}.`] });
    return message(`History of ${title}`, parts);
  },
});
