// `versions`: compares the versions that run in each cluster, differences first.

import { incompleteWarningParts } from "../../changes/render/gaps.ts";
import { foldParts } from "../../core/messages/folded.ts";
import { bold, message, type Piece } from "../../core/messages/message.ts";
import { buttonRow } from "../../core/messages/notice.ts";
import { phoneTable } from "../../core/messages/phone-table.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { checkNeeds } from "../../core/verbs/check.ts";
import { optionalWord } from "../../core/verbs/params.ts";
import { type OutdatedWorkload, workloadsBehind } from "../../features/promotion/model/behind.ts";
import { readVersions } from "../../features/upgrades/model/read-versions.ts";
import { acrossParams, targetsAcross } from "../../kubernetes/live/across-clusters.ts";
import { type ComparedVersions, compareVersions } from "../../kubernetes/versions.ts";

export const versions = defineRead({
  name: "versions",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Compare versions across clusters",
  examples: ["versions", "versions checkout", "versions -n shop"],
  params: {
    name: optionalWord({ usage: "TEXT", summary: "only what has this in its name or image" }),
    ...acrossParams,
  },
  needs: [...checkNeeds, "promotions"],
  looksAt: async ({ clusters }, args) => targetsAcross(clusters, args),
  observe: async (ports, args, { person }) => {
    const targets = targetsAcross(ports.clusters, args);
    if (isRefusal(targets)) return targets;
    const versionData = await readVersions({ ports, person }, targets);
    const behind = workloadsBehind(versionData.running, ports.promotions.order, ports.clusters.all());
    return { ...versionData, behind, mayPromote: behind.length > 0 && ports.promotions.mayPromote() };
  },
  answer: ({ running, gaps, behind, mayPromote }, { name = "" }) => {
    const all = compareVersions(running).filter(
      ({ what, where }) => what.includes(name) || where.some(({ version }) => version.includes(name)),
    );
    const different = all.filter(({ differs }) => differs);
    const same = all.filter(({ differs }) => !differs);
    const text =
      all.length === 0
        ? `No versions found${name === "" ? "" : ` for “${name}”`}.`
        : `Versions differ for ${different.length} of ${all.length}.`;
    return message(text, [
      { kind: "text", icon: different.length > 0 ? "warn" : "info", text: [text] },
      ...incompleteWarningParts(gaps),
      ...behindParts(
        behind.filter(({ target, moves }) => [target, ...moves].some((text) => text.includes(name))),
        { mayPromote },
      ),
      ...(different.length === 0
        ? []
        : [
            {
              kind: "list",
              rows: different.map(renderLines),
              toSee: "To see fewer, add a name or -n NAMESPACE.",
            } as const,
          ]),
      ...foldParts(`The same everywhere: ${same.length}`, renderTable(same), different.length > 0),
    ]);
  },
});

const maxBehindShown = 10;

function behindParts(
  all: readonly OutdatedWorkload[],
  { mayPromote }: { readonly mayPromote: boolean },
): readonly Piece[] {
  const parts = all
    .slice(0, maxBehindShown)
    .flatMap(({ target, name, environment, before, moves }): readonly Piece[] => {
      const value = `promote ${target} to ${environment}`;
      return [
        { kind: "text", text: [bold(target), ` is behind ${before}: ${moves.join(", ")}`] },
        ...buttonRow(mayPromote ? [{ action: "run-command", label: `Promote ${name}`, value }] : []),
      ];
    });
  const overflowNote = `${all.length - maxBehindShown} more are behind. To see them, add a name or -n NAMESPACE.`;
  return all.length > maxBehindShown ? [...parts, { kind: "small", text: [overflowNote] }] : parts;
}

const renderLines = ({ what, where }: ComparedVersions): readonly Piece[] => [
  {
    kind: "text",
    text: [bold(what), ...where.map(({ version, clusters }) => `\n${version} on ${clusters.join(", ")}`)],
  },
];

function renderTable(same: readonly ComparedVersions[]): readonly Piece[] {
  if (same.length === 0) return [];
  const rows = same.flatMap(({ what, where }) =>
    where.map(({ version, clusters }) => [what, version, clusters.join(", ")]),
  );
  return [phoneTable({ caption: "Versions", columns: ["WHAT", "VERSION", "WHERE"], rows }, { verdict: ["VERSION"] })];
}
