// Reads the token that Alertmanager's webhook must present.
import type { Config } from "../../core/config/config.ts";
import type { ServeContext } from "../../dispatch/feature.ts";

const minTokenLength = 16;

/** Returns null if no webhook is configured. Throws if the token is missing or short enough to guess. */
export function webhookToken(
  { incidents: { alerts } }: Pick<Config, "incidents">,
  { named }: ServeContext["secrets"],
): string | null {
  if (alerts === undefined) return null;
  const token = named?.(alerts.tokenEnv)?.trim() ?? "";
  if (token.length >= minTokenLength) return token;
  throw new Error(
    `${alerts.tokenEnv} is ${token === "" ? "not set" : "too short"}: incidents.alerts needs a token of ${minTokenLength} characters or more in it`,
  );
}
