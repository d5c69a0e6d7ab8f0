// Keeps the bot's own secrets from the receivers that are not outside systems: the sign-in provider and the trace collector.
import type { Config } from "../core/config/config.ts";
import type { Lookup, Receiver } from "../core/secrets/own-secret-places.ts";
import { createOwnSecrets, unlessOwn } from "../core/secrets/own-secrets.ts";
import type { Secrets } from "./base.ts";

/** Also finds the secrets that a caller gave by value, under their usual variables. */
export function secretLookup(secrets: Partial<Secrets>): Lookup {
  const given = new Map([
    ["SLACK_BOT_TOKEN", secrets.botToken],
    ["SLACK_APP_TOKEN", secrets.appToken],
    ["SLACK_SIGNING_SECRET", secrets.signingSecret],
    ["DATABASE_URL", secrets.databaseUrl],
  ]);
  return (variable) => secrets.named?.(variable) ?? given.get(variable) ?? undefined;
}

/** Throws `OwnSecretError`, naming the variable. */
export function mustKeepOwnSecrets(config: Config, secrets: Partial<Secrets>): void {
  const named = secretLookup(secrets);
  const own = createOwnSecrets(config, named);
  const check = (key: string, variable: string | null | undefined, to?: Receiver): void => {
    if (typeof variable !== "string") return;
    unlessOwn(own, { variable, value: named(variable) ?? "", ...(to && { to }) }, `${variable}, of ${key},`);
  };
  check("identity.provider", config.identity?.provider.clientSecretEnv, "provider");
  check("identity.slack", config.identity?.slack.clientSecretEnv, "slack");
  check("operations.traces", config.operations.traces?.headersEnv);
}
