// Checks whether Flux has finished the fetch that carries the plan's token.

import { textAt } from "../../core/json/json.ts";
import { findCondition, isTrue } from "../find-condition.ts";
import { safeLine, shortRevision } from "../gitops/app.ts";
import { formatFluxName, requestedAtAnnotation, toFluxName } from "../gitops/flux-names.ts";
import type { JobStatus } from "../job-status.ts";
import type { Judge } from "./judge.ts";

export const status = (kind: JobStatus["kind"], message: string): JobStatus => ({
  kind,
  message,
  done: kind === "succeeded" ? 1 : 0,
  total: 1,
});

/** It runs only after the write, so another value in the annotation is a later request, such as a Receiver's. */
export const fluxFetch: Judge = {
  name: "flux-fetch",
  read(source, { token }) {
    const name = formatFluxName(toFluxName(source));
    const handled = textAt(source, "status", "lastHandledReconcileAt");
    const latest = textAt(source, "metadata", "annotations", requestedAtAnnotation);
    const isHandled = handled !== "" && (handled === token || handled === latest);
    const ready = findCondition(source, "Ready");
    if (isHandled && textAt(ready, "status") === "False")
      return status("failed", `Flux could not fetch ${name}: ${safeLine(textAt(ready, "message"))}`);
    if (!isHandled || !isTrue(source, "Ready")) return status("running", `Flux has not fetched ${name} yet.`);
    const revision = safeLine(shortRevision(textAt(source, "status", "artifact", "revision")));
    return status("succeeded", `Flux has fetched ${revision}.`);
  },
};
