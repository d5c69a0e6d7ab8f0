// Turns the check of all workloads into findings: problems first, and one finding for all that have the same cause.

import { counted } from "../../core/text/plural.ts";
import type { CheckResult, WorkloadsReport } from "../../features/git/check/check.ts";
import { type PossibleCommit, readRightHint } from "../../features/git/check/try-image.ts";
import { formatShortList } from "./access-reviews.ts";
import { type Finding, fail, ok, warn } from "./finding.ts";

/** `brief` is for a plain `doctor`, which only warns: the bot works without commits. */
export type Detail = "brief" | "full";

const topic = "images in Git";
const maxBriefFindings = 20;

export function workloadFindings(report: WorkloadsReport, detail: Detail): readonly Finding[] {
  const commits = report.results.flatMap(({ subject, outcome }) =>
    outcome.kind === "commit" ? [{ subject, ...outcome }] : [],
  );
  const problems = [
    ...problemFindings(report.results, detail),
    ...unreadFindings(commits, detail),
    ...unconfiguredFindings(report, detail),
  ];
  const possible = commits.toSorted((a, b) => b.warnings.length - a.warnings.length).map(commitFinding);
  const all = [...problems, ...possible];
  const shown = detail === "full" ? all : all.slice(0, maxBriefFindings);
  return [...shown, summary(report, detail, all.length - shown.length)];
}

const formatNames = (names: readonly string[], detail: Detail): string =>
  detail === "full" ? names.map((name) => `\n${name}`).join("") : ` ${formatShortList(names)}`;

function problemFindings(results: readonly CheckResult[], detail: Detail): readonly Finding[] {
  const problems = (["refused", "unchecked"] as const).flatMap((kind) =>
    results.flatMap(({ subject, outcome }) => (outcome.kind === kind ? [{ subject, ...outcome }] : [])),
  );
  return [...Map.groupBy(problems, ({ kind, message, hint }) => `${kind} ${message} ${hint}`).values()].flatMap(
    ([first, ...more]) => {
      if (first === undefined) return [];
      const report = detail === "full" ? fail : warn;
      const message = `${first.kind === "refused" ? "No commit" : "Not checked"}. ${first.message}`;
      if (more.length === 0) return report(first.subject, message, first.hint);
      const names = [first, ...more].map(({ subject }) => subject.replace(/, container (.*)/, " ($1)"));
      return report(topic, `${message} This holds for:${formatNames(names, detail)}`, first.hint);
    },
  );
}

type Commit = PossibleCommit & { readonly subject: string };

function commitFinding({ subject, repository, branch, files, others, warnings }: Commit): Finding {
  const also = others.length === 0 ? "" : ` It also changes ${formatShortList(others)}.`;
  const message = `The bot would edit ${files.join(", ")} in ${repository}, branch ${branch}.${also}`;
  return warnings.length === 0 ? ok(subject, message) : warn(subject, [message, ...warnings].join(" "), "");
}

function unreadFindings(commits: readonly Commit[], detail: Detail): readonly Finding[] {
  const partial = commits.filter(({ unread }) => unread.length > 0);
  if (partial.length === 0) return [];
  const kinds = [...new Set(partial.flatMap(({ unread }) => unread))].join(", ");
  const names = partial.map(({ subject }) => subject.replace(/, container (.*)/, " ($1)"));
  const message = `Checked in part. The bot may not read ${kinds}, which is needed for:${formatNames(names, detail)}`;
  return [warn(topic, message, readRightHint)];
}

function unconfiguredFindings({ unconfigured }: WorkloadsReport, detail: Detail): readonly Finding[] {
  return [...Map.groupBy(unconfigured, ({ url }) => url)].map(([url, followers]) => {
    const apps = [...new Set(followers.map(({ app }) => app))];
    return warn(
      `repository ${url}`,
      `It is not configured, so the bot makes no commit there. It is followed by:${formatNames(apps, detail)}`,
      "Add it to its host's `repositories`. If it is listed, add this address to its `urls`, or check the server's `clusters`: docs/use/delivery/git.md#connect-a-repository",
    );
  });
}

function summary({ results, skipped, notAsked }: WorkloadsReport, detail: Detail, hidden: number): Finding {
  if (results.length + skipped === 0)
    return (detail === "full" ? fail : warn)(
      topic,
      "No workload was found that an app deploys from a configured repository.",
      "Check the place that you named, if any, and the repositories: docs/use/delivery/git.md#connect-a-repository",
    );
  const count = (kind: CheckResult["outcome"]["kind"]) => results.filter(({ outcome }) => outcome.kind === kind).length;
  const unchecked = count("unchecked") + skipped;
  const sentences = [
    `${counted(count("commit"), "image")} can be changed by a commit, ${count("refused")} can't, ${unchecked} not checked.`,
    skipped > 0 && `The time for this check ended before ${skipped} of them.`,
    notAsked > 0 &&
      `For ${notAsked}, the host's rules about paths and texts were not read: name a namespace for those.`,
    hidden > 0 && `${counted(hidden, "line")} left out.`,
    "The policy, people's rights and the cluster's dry run are not part of this check.",
  ];
  const fix = skipped + hidden > 0 ? "To check and list all: countersign doctor --workloads" : "";
  const level = count("refused") + unchecked + notAsked > 0 ? "warn" : "ok";
  return { level, what: topic, saw: sentences.filter(Boolean).join(" "), fix };
}
