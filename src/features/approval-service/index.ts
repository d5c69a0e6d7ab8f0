// The feature for the approval service: other programs ask for approval over HTTP, and get a signed statement.
import type { Feature } from "../../dispatch/feature.ts";
import { callBack } from "./callback.ts";
import { checkedCallers, usableCallersOf } from "./callers.ts";
import { callerSystem } from "./effect.ts";
import { approvalRoutes } from "./http/service.ts";
import { issueIfUnapproved } from "./issue.ts";
import { statement } from "./model/verb.ts";
import { approvalServiceOf } from "./service.ts";

export const approvalServiceFeature: Feature = {
  name: "approval-service",
  internalVerbs: [statement],
  jobs: { callback: ({ deps }, job, signal) => callBack(deps, job, signal) },
  serve({ handling, inForce, secrets }) {
    const { statements, clock } = handling.deps;
    if (statements === undefined) throw new Error("dispatch was opened without statements");
    // A missing token stops the start, and not the first call.
    checkedCallers(inForce(), secrets);
    const service = approvalServiceOf(handling, statements);
    const callers = () => usableCallersOf(inForce(), secrets);
    return { routes: approvalRoutes({ service, clock, jwks: statements.jwks, callers }) };
  },
  onRecorded: issueIfUnapproved,
  effectSystem: callerSystem,
};
