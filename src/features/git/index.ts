// Makes a change by a commit where an app takes the object from a configured repository.

import type { CommitUndos } from "../../core/ports/commit-undos.ts";
import type { Owner } from "../../core/ports/owner.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { checkOwnRight } from "./plan/own-right.ts";
import { queuePullRequestClose } from "./run/close-later.ts";
import { commitProgress, mayBeQueued } from "./run/run.ts";

export const gitFeature: Feature = {
  name: "git",
  ports: ({ deps }) => {
    // The planner is loaded only where a repository is configured.
    const gitOwner: Owner = async (input) =>
      deps.systems.repositories().length === 0 ? null : (await import("./plan/route.ts")).routeViaGit(deps, input);
    const checks = async () => (await import("./undo/checks.ts")).commitUndos(deps);
    const commitUndos: CommitUndos = {
      checkPossible: async (...given) => (await checks()).checkPossible(...given),
      readLaterHead: async (...given) => (await checks()).readLaterHead(...given),
      checkUntouched: async (...given) => (await checks()).checkUntouched(...given),
    };
    return () => ({ gitOwner, commitUndos });
  },
  renderSource: async (deps, ...workload) =>
    deps.systems.repositories().length === 0
      ? null
      : (await import("./plan/render-source.ts")).renderSource(deps, ...workload),
  checkStart: checkOwnRight,
  async applyChange(execution, request, { change, ...step }) {
    if (change.kind !== "commit") return null;
    return (await import("./run/commit.ts")).makeCommit(execution, request, { ...step, change });
  },
  goals: { commit: async (...goal) => (await import("./run/follow.ts")).followCommit(...goal) },
  async onUnwatched(deps, request, why) {
    if (mayBeQueued(commitProgress(request))) await (await import("./run/unwatched.ts")).leaveQueue(deps, request, why);
  },
  onRecorded: queuePullRequestClose,
  jobs: {
    "close-pull-request": async (commandDeps, job) =>
      (await import("./run/close.ts")).closePullRequest(commandDeps, job),
  },
};
