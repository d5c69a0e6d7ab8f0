// The client for the identity provider that verifies access tokens, and the error for when it does not answer.
import type { CustomFetch } from "openid-client";
import type { Clock } from "../../../core/ports/clock.ts";
import { CallError, providerFetch } from "../call.ts";
import { openDiscovery } from "../discovery.ts";
import { discoveryRefusal } from "../refusals.ts";
import type { Endpoints, ProviderSettings } from "../settings.ts";
import type { TokenNotAccepted } from "./claims.ts";

export interface ProviderClient {
  readonly settings: ProviderSettings;
  readonly clock: Clock;
  readonly fetch: CustomFetch;
  readonly discover: () => Promise<Endpoints>;
}

/** Makes no network call yet. */
export function createProviderClient(settings: ProviderSettings, clock: Clock): ProviderClient {
  const fetch = providerFetch(settings);
  return { settings, clock, fetch, discover: openDiscovery(settings, fetch, clock) };
}

/** A string `cause` completes "Example Corp sign-in …". */
export function providerUnavailable({ settings }: ProviderClient, cause: unknown): TokenNotAccepted {
  const error = typeof cause === "string" ? new CallError(cause) : cause;
  return { kind: "unknown", why: discoveryRefusal(settings.title, error).message };
}
