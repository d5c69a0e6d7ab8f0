// Checks the Kubernetes objects in runbook steps for problems that don't depend on the cluster.

import * as s from "../../../core/config/settings.ts";
import { at, type Json, type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { prefixProblemPaths } from "../../checks.ts";

export const anyMap = s.kind<JsonObject>({ type: "object" });

export function objectProblems(object: Json): readonly s.Problem[] {
  const missing = ["apiVersion", "kind"].filter((key) => textAt(object, key) === "");
  if (missing.length > 0) return missing.map((key) => ({ path: [], says: `“${key}” is missing.` }));
  const kind = textAt(object, "kind");
  if (kind.includes("{{")) return [{ path: ["kind"], says: "The kind can't hold a placeholder; write it out." }];
  if (/^secrets?(list)?$/i.test(kind)) {
    const says = "A runbook can't hold a Secret: approvers and the audit log would see it. Let a Job write the Secret.";
    return [{ path: ["kind"], says }];
  }
  if (kind === "Job" && textAt(object, "apiVersion") === "batch/v1") return jobProblems(object);
  return listAt(object, "items").flatMap((item, index) => prefixProblemPaths(["items", index], objectProblems(item)));
}

export function jobProblems(job: Json): readonly s.Problem[] {
  const path = ["spec", "template", "spec"];
  const pod = at(job, ...path);
  const problems: s.Problem[] = [];
  if (listAt(pod, "containers").length === 0)
    problems.push({ path: [...path, "containers"], says: "A Job needs at least one container." });
  if (!["Never", "OnFailure"].includes(textAt(pod, "restartPolicy")))
    problems.push({ path: [...path, "restartPolicy"], says: "A Job needs the restartPolicy Never or OnFailure." });
  return problems;
}
