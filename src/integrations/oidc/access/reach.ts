// The client for the identity provider that verifies access tokens, and the error for when it does not answer.
import type { CustomFetch } from "openid-client";
import type { Clock } from "../../../core/ports/clock.ts";
import { CallError, callerOf } from "../call.ts";
import { openDiscovery } from "../discovery.ts";
import { notDiscovered } from "../refusals.ts";
import type { Endpoints, ProviderSettings } from "../settings.ts";
import type { NotTaken } from "./claims.ts";

export interface Reach {
  readonly settings: ProviderSettings;
  readonly clock: Clock;
  readonly fetch: CustomFetch;
  readonly discover: () => Promise<Endpoints>;
}

/** Calls nothing yet. */
export function reachOf(settings: ProviderSettings, clock: Clock): Reach {
  const fetch = callerOf(settings);
  return { settings, clock, fetch, discover: openDiscovery(settings, fetch, clock) };
}

/** A text completes "Example Corp sign-in …". */
export function unanswered({ settings }: Reach, cause: unknown): NotTaken {
  const error = typeof cause === "string" ? new CallError(cause) : cause;
  return { kind: "unknown", why: notDiscovered(settings.title, error).message };
}
