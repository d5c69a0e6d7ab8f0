// The feature for canaries: it shifts a route's traffic step by step while the error rate stays low.
import type { Feature } from "../../dispatch/feature.ts";
import { steerCanary } from "./course.ts";
import { followCanary, isAwaited } from "./follow.ts";
import { canariesPort } from "./port.ts";
import { showCanary } from "./show.ts";

export const canaryFeature: Feature = {
  name: "canary",
  ports:
    ({ deps }) =>
    (person) => ({ canaries: canariesPort(deps, person) }),
  goals: { canary: ({ deps }, _goal, { request, signal }) => followCanary(deps, request, signal) },
  timed: {
    watch: (deps, timed) => (timed.canary === undefined ? null : steerCanary(deps, timed)),
    onChange: showCanary,
    afterPoll: isAwaited,
  },
};
