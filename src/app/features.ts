// Lists the features, in the order in which their hooks run.

import type { Feature } from "../dispatch/feature.ts";
import { accessFeature } from "../features/access/index.ts";
import { accessReviewsFeature } from "../features/access-reviews/index.ts";
import { agentsFeature } from "../features/agents/index.ts";
import { approvalServiceFeature } from "../features/approval-service/index.ts";
import { canaryFeature } from "../features/canary/index.ts";
import { checksFeature } from "../features/checks/index.ts";
import { configMapsFeature } from "../features/config-maps/index.ts";
import { databasesFeature } from "../features/databases/index.ts";
import { deploymentsFeature } from "../features/deployments/index.ts";
import { execFeature } from "../features/exec/index.ts";
import { formsFeature } from "../features/forms/index.ts";
import { gitFeature } from "../features/git/index.ts";
import { helmFeature } from "../features/helm/index.ts";
import { incidentsFeature } from "../features/incidents/index.ts";
import { passkeysFeature } from "../features/passkeys/index.ts";
import { promotionFeature } from "../features/promotion/index.ts";
import { qualityFeature } from "../features/quality/index.ts";
import { rollbackRoutesFeature } from "../features/rollback-routes/index.ts";
import { runbooksFeature } from "../features/runbooks/index.ts";
import { shellsFeature } from "../features/shells/index.ts";
import { shortCommandsFeature } from "../features/short-commands/index.ts";
import { timedEditsFeature } from "../features/timed-edits/index.ts";
import { trafficFeature } from "../features/traffic/index.ts";
import { upgradesFeature } from "../features/upgrades/index.ts";
import { watchesFeature } from "../features/watches/index.ts";
import { workloadFreezesFeature } from "../features/workload-freezes/index.ts";
import { guessingFeature } from "../language/guessing/index.ts";

export const features: readonly Feature[] = [
  accessFeature,
  accessReviewsFeature,
  incidentsFeature,
  runbooksFeature,
  approvalServiceFeature,
  agentsFeature,
  deploymentsFeature,
  checksFeature,
  qualityFeature,
  canaryFeature,
  trafficFeature,
  promotionFeature,
  upgradesFeature,
  watchesFeature,
  gitFeature,
  guessingFeature,
  formsFeature,
  helmFeature,
  timedEditsFeature,
  configMapsFeature,
  execFeature,
  databasesFeature,
  shortCommandsFeature,
  workloadFreezesFeature,
  rollbackRoutesFeature,
  passkeysFeature,
  shellsFeature,
];
