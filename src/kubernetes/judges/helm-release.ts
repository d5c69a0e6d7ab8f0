// Checks whether a Helm revision is deployed, or uninstalled if that was asked, by the status label of its Secret.

import { textAt } from "../../core/json/json.ts";
import { isPending } from "../../core/records/helm.ts";
import type { Judge } from "./judge.ts";

export const helmReleaseJudge: Judge = {
  name: "helm-release",
  read(secret, { action }) {
    const status = textAt(secret, "metadata", "labels", "status");
    const revision = textAt(secret, "metadata", "labels", "version");
    const message = `Revision ${revision} is ${status}.`;
    const wanted = action === "uninstall" ? "uninstalled" : "deployed";
    if (status !== wanted) return { kind: isPending(status) ? "running" : "failed", done: 0, total: 1, message };
    // The run has read the result of each test before this goal is followed.
    return {
      kind: "succeeded",
      done: 1,
      total: 1,
      message: action === "test" ? `The tests of revision ${revision} passed.` : message,
    };
  },
};
