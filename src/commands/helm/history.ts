// `helm history`: every stored revision of a release.
import { defineRead } from "../../core/action.ts";
import { message, type Part } from "../../core/message.ts";
import { isRefusal } from "../../core/refusal.ts";
import { age } from "../../kubernetes/age.ts";
import { findReadable, looksAtRelease, readNeeds, summariesOf } from "./parts/reading.ts";
import { releaseParams } from "./parts/release.ts";

const detailsRead = 10;

export const helmHistory = defineRead({
  name: "helm history",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "List the revisions of a Helm release",
  examples: ["helm history blog -n web"],
  params: releaseParams,
  needs: readNeeds,
  looksAt: looksAtRelease,
  observe: async (ports, args) => {
    const found = await findReadable(ports, args);
    if (isRefusal(found)) return found;
    return { ...found, summaries: await summariesOf(found.helm, found.history.slice(0, detailsRead)) };
  },
  answer: ({ title, history, summaries }, _args, { requestedAt }) => {
    const rows = history.map(({ revision, status, createdAt }, index) => [
      ...[String(revision), status, age(requestedAt - createdAt)],
      ...[summaries[index]?.chart ?? "", summaries[index]?.description ?? ""],
    ]);
    const parts: Part[] = [
      { kind: "heading", icon: "info", text: `History of ${title}` },
      { kind: "table", columns: ["REVISION", "STATUS", "AGE", "CHART", "DESCRIPTION"], rows },
    ];
    if (rows.length > detailsRead)
      parts.push({ kind: "small", text: [`Details are shown for the newest ${detailsRead}.`] });
    return message(`History of ${title}`, parts);
  },
});
