// The feature for canaries: it shifts a route's traffic step by step while the error rate stays low.

import type { Feature } from "../../dispatch/feature.ts";
import { advanceCanary } from "./advance.ts";
import { leaveCanariesAfterRestore } from "./after-restore.ts";
import { canariesPort } from "./port.ts";
import { showCanary } from "./show.ts";
import { isCanaryAwaited, watchCanary } from "./watch.ts";

export const canaryFeature: Feature = {
  name: "canary",
  ports:
    ({ deps }) =>
    (person) => ({ canaries: canariesPort(deps, person) }),
  onRestore: leaveCanariesAfterRestore,
  goals: { canary: ({ deps }, _goal, { request, signal }) => watchCanary(deps, request, signal) },
  temporaryChanges: {
    watch: (deps, temporary) => (temporary.canary === undefined ? null : advanceCanary(deps, temporary)),
    onChange: showCanary,
    afterPoll: isCanaryAwaited,
  },
};
