// Checks whether the bot could start with a configuration, before anybody approves it.

import type { Config } from "../core/config/config.ts";
import type { AccessTargets } from "../core/ports/access-targets.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Log } from "../core/ports/log.ts";
import { checkedCallers } from "../features/approval-service/callers.ts";
import { webhookToken } from "../features/incidents/webhook-token.ts";
import { connect } from "../integrations/kubernetes/connect.ts";
import { PluginNotApproved } from "../integrations/kubernetes/credentials/approved-plugin.ts";
import type { Secrets } from "./base.ts";
import { identitySecrets } from "./identity.ts";
import { openConfigured } from "./live.ts";

export interface OpenableIn {
  readonly secrets: Secrets;
  readonly clock: Clock;
  readonly log: Log;
  /** Fakes that replace configured systems. */
  readonly fakes: { readonly targets?: AccessTargets | undefined; readonly providers: boolean };
}

/** Returns what is missing (a variable, a kubeconfig, a context), or null. Makes no network call. */
export async function checkOpenable(
  config: Config,
  { secrets, clock, log, fakes }: OpenableIn,
): Promise<string | null> {
  try {
    openConfigured(config, { secrets, clock, log, accessTargets: fakes.targets });
    if (!fakes.providers && config.identity !== null) identitySecrets(config.identity, secrets);
    webhookToken(config, secrets);
    checkedCallers(config, secrets);
    for (const cluster of config.clusters) await (await connect(cluster.access, clock)).close();
    return null;
  } catch (error) {
    // This text goes to Slack, and a plugin's arguments may hold a secret.
    if (error instanceof PluginNotApproved) return `${error.why}. To see what to write, run countersign doctor.`;
    return error instanceof Error ? error.message : "it cannot be opened.";
  }
}
