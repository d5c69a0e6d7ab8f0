// Keeps the bot's own secrets from the receivers that are not outside systems: the sign-in provider, the trace collector and the pager.
import type { Config } from "../core/config/config.ts";
import type { Lookup, Receiver } from "../core/secrets/own-secret-places.ts";
import { assertNotOwnSecret, createOwnSecrets } from "../core/secrets/own-secrets.ts";
import type { Secrets } from "./base.ts";

/** Also finds the secrets that a caller gave by value, under their usual variables. */
export function secretLookup(secrets: Partial<Secrets>): Lookup {
  const byVariable = new Map([
    ["SLACK_BOT_TOKEN", secrets.botToken],
    ["SLACK_APP_TOKEN", secrets.appToken],
    ["SLACK_SIGNING_SECRET", secrets.signingSecret],
    ["DATABASE_URL", secrets.databaseUrl],
  ]);
  return (variable) => secrets.named?.(variable) ?? byVariable.get(variable) ?? undefined;
}

/** Throws `OwnSecretError`, naming the variable. */
export function assertOwnSecretsNotShared(config: Config, secrets: Partial<Secrets>): void {
  const lookUp = secretLookup(secrets);
  const ownSecrets = createOwnSecrets(config, lookUp);
  const check = (key: string, variable: string | null | undefined, to?: Receiver): void => {
    if (typeof variable !== "string") return;
    assertNotOwnSecret(
      ownSecrets,
      { variable, value: lookUp(variable) ?? "", ...(to && { to }) },
      `${variable}, of ${key},`,
    );
  };
  check("identity.provider", config.identity?.provider.clientSecretEnv, "provider");
  check("identity.slack", config.identity?.slack.clientSecretEnv, "slack");
  check("operations.traces", config.operations.traces?.headersEnv);
  check("web.pager", config.web?.pager?.secretEnv);
}
