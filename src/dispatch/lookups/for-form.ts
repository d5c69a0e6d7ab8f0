// Gathers the context of a request for one voter's form: fresh, and with that voter's own rights.

import { withTimeout } from "../../core/async/timeout.ts";
import { changesOnlySettings } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import type { Lookups } from "../../core/records/request-context.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { goesThroughFreezes } from "../emergencies/read-freezes.ts";
import { currentFreeze } from "../execute/may-write.ts";
import type { ShownContext } from "../render/context.ts";
import { findingForVoter, type OpenedForm } from "./finding-for-voter.ts";
import { incidentBrief } from "./for-card.ts";
import { lookUp, lookupSubjects } from "./look-up.ts";
import { createAudience } from "./readers.ts";

/** Slack lets a form be opened for three seconds after the press. */
const waitMs = 600;

/** Never throws. A lookup that is too slow is shown as missing. */
export async function formContext(deps: Deps, opened: OpenedForm): Promise<ShownContext> {
  const { request, voter } = opened;
  const orFallback = <T>(work: Promise<T>, fallback: T): Promise<T> =>
    withTimeout(deps.clock, waitMs, work, () => fallback).catch(() => fallback);
  // A slow Prometheus must not cost the form its other lookups.
  const lookup = { audience: createAudience(deps, [voter]), reader: async () => voter, withinMs: 0.75 * waitMs };
  const subjects = lookupSubjects(request.plan);
  const timedOut: Lookups = {
    at: deps.clock.now(),
    lines: [{ text: ["Health and recent changes could not be looked up in time."], isWarning: true }],
    isPartial: false,
  };
  const stored = request.context?.finding;
  const [incident, lookups, finding, freeze] = await Promise.all([
    request.incident === undefined ? null : orFallback(deps.store.incidents.get(request.incident), null),
    subjects === null ? undefined : orFallback(lookUp(deps, subjects, lookup), timedOut),
    stored && findingForVoter(deps, { ...opened, stored }),
    orFallback(shownFreeze(deps, request), "unknown"),
  ]);
  // The finding may be about the service of an incident that has become private since.
  const isOpen = request.incident === undefined || incident?.isPrivate === false;
  return {
    incident: incidentBrief(incident),
    finding: isOpen ? finding : undefined,
    lookups,
    freeze,
  };
}

async function shownFreeze(deps: Deps, request: Request): Promise<ShownContext["freeze"]> {
  if (changesOnlySettings(request.plan) || goesThroughFreezes(deps, request)) return undefined;
  const freeze = await currentFreeze(deps, request);
  if (freeze === null) return undefined;
  if (isRefusal(freeze)) return "unknown";
  // The reason for freezing one workload may name it, and the voter may not be allowed to read it.
  return { name: freeze.name, reason: freeze.narrow === undefined ? freeze.reason : null };
}
