// The webhooks of Alertmanager and GitHub, with the secrets that they must prove.

import type { Config } from "../core/config/config.ts";
import { gatesIn } from "../core/ports/pipelines.ts";
import { takeDelivery } from "../features/deployments/job.ts";
import type { Dispatch } from "./dispatch.ts";
import { alertSenders } from "../features/incidents/record/alert-senders.ts";
import { takeAlerts } from "../features/incidents/take-alerts.ts";
import { alertRoute } from "../features/incidents/alert-webhook.ts";
import { githubRoute } from "../features/deployments/github-webhook.ts";
import type { Route } from "../core/http/route.ts";
import type { Base, Secrets } from "./base.ts";

const shortest = 16;

/** null where there is no webhook. Throws where the token is missing or can be guessed. */
export function webhookToken(
  { incidents: { alerts } }: Pick<Config, "incidents">,
  { named }: Pick<Secrets, "named">,
): string | null {
  if (alerts === undefined) return null;
  const token = named?.(alerts.tokenEnv)?.trim() ?? "";
  if (token.length >= shortest) return token;
  throw new Error(
    `${alerts.tokenEnv} is ${token === "" ? "not set" : "too short"}: incidents.alerts needs a token of ${shortest} characters or more in it`,
  );
}

/** A missing token stops the start, and not the first alert. */
export function webhookRoute({ inForce, secrets }: Base, { handling }: Dispatch): Route {
  const token = () => webhookToken(inForce(), secrets);
  token();
  return alertRoute({
    token,
    senders: () => alertSenders(handling.deps),
    take: (alerts) => takeAlerts(handling.deps, alerts),
  });
}

export function deploymentRoute({ handling: { deps } }: Dispatch): Route {
  return githubRoute({ gates: () => gatesIn(deps.systems), take: (delivery) => takeDelivery(deps, delivery) });
}
