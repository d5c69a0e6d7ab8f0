// Lists the status readers (judges) that can verify a goal of kind `status`.

import { argoRollout } from "./argo-rollout.ts";
import { argoTermination } from "./argo-termination.ts";
import { autoscalerJudge } from "./autoscaler.ts";
import { expanded } from "./expanded.ts";
import { fluxSync } from "./flux-sync.ts";
import { argoSync } from "./gitops.ts";
import { helmReleaseJudge } from "./helm-release.ts";
import type { Judge } from "./judge.ts";
import { podJudge } from "./pod.ts";
import { refreshed } from "./refreshed.ts";
import { renewed } from "./renewed.ts";
import { sparkJudge } from "./spark.ts";

export const judges: readonly Judge[] = [
  argoRollout,
  argoSync,
  argoTermination,
  fluxSync,
  renewed,
  refreshed,
  helmReleaseJudge,
  sparkJudge,
  autoscalerJudge,
  expanded,
  podJudge,
];
