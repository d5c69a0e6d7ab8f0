// Names the host's obstacles for each branch that gets commits, the worst first.

import type { Obstacle } from "../../core/ports/git.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { BranchRules } from "../../features/git/check/branches.ts";
import { type Finding, fail, ok, warn } from "./finding.ts";
import type { Detail } from "./workload-findings.ts";

const levels: readonly Finding["level"][] = ["fail", "warn", "ok"];

export function branchFindings(branches: readonly BranchRules[], detail: Detail): readonly Finding[] {
  const problem = detail === "full" ? fail : warn;
  const toFinding = (topic: string, { kind, message, hint }: Obstacle): Finding => {
    if (kind === "blocked") return problem(topic, `No commit can land: ${message}.`, hint);
    if (kind === "person") return warn(topic, `An approved change waits for a person: ${message}.`, hint);
    if (kind === "unknown") return warn(topic, `Checked in part: ${message}.`, hint);
    return ok(topic, `A commit can land, and may wait: ${message}. ${hint}`);
  };
  return branches
    .flatMap(({ repository, branch, obstacles }) => {
      const topic = `branch ${branch} of ${repository}`;
      if (isRefusal(obstacles))
        return problem(topic, `Its rules were not checked. ${obstacles.message}`, obstacles.hint);
      if (obstacles.length === 0) return ok(topic, "The host shows no rule that holds a commit back.");
      const isBlocked = obstacles.some(({ kind }) => kind === "blocked");
      return obstacles
        .map((obstacle) => toFinding(topic, obstacle))
        .filter(({ level }) => !isBlocked || level !== "ok");
    })
    .toSorted((a, b) => levels.indexOf(a.level) - levels.indexOf(b.level));
}
