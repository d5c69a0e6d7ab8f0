// Starts both sign-ins of the demo: its identity provider, and the OAuth client of the local Slack app.
import { randomBytes } from "node:crypto";
import { resourceUrl } from "../../src/core/config/agent-oauth.ts";
import { type LocalIdp, startLocalIdp } from "../idp/idp.ts";
import { demoPeople } from "../idp/people.ts";
import type { LocalSlackOptions } from "../slack/local-slack.ts";
import { originOf, type SignInAddresses, webOriginOf } from "./addresses.ts";
import { IDP_CLIENT, LOGIN_CLIENT, SLACK_CLIENT } from "./section.ts";

export interface DemoSignIn {
  /** For the local Slack. */
  readonly slack: NonNullable<LocalSlackOptions["signIn"]>;
  /** For the bot, which finds neither of them in a file. */
  readonly secrets: { readonly providerClientSecret: string; readonly slackClientSecret: string };
  readonly idp: LocalIdp;
  stop(): Promise<void>;
}

/** Rejects when the provider's port is taken. Secrets and browser sessions are new at every start; links stay. */
export async function startDemoSignIn({ botPort, idpPort }: SignInAddresses, people = demoPeople): Promise<DemoSignIn> {
  const back = originOf(botPort);
  const secrets = { providerClientSecret: newSecret(), slackClientSecret: newSecret() };
  const idp = await startLocalIdp({
    port: idpPort,
    people,
    clients: [
      {
        clientId: IDP_CLIENT,
        clientSecret: secrets.providerClientSecret,
        redirectUris: [`${back}/login/provider/callback`, `${webOriginOf(botPort)}/web/callback`],
        name: "Countersign",
      },
      {
        clientId: LOGIN_CLIENT,
        clientSecret: null,
        redirectUris: ["http://127.0.0.1/callback"],
        name: "countersign login",
      },
    ],
    resources: [
      {
        resource: resourceUrl(back),
        scopes: { read: "read what you may read", propose: "propose changes that people must approve" },
      },
    ],
  });
  return {
    slack: {
      clientId: SLACK_CLIENT,
      clientSecret: secrets.slackClientSecret,
      redirectUrls: [`${back}/login/slack/callback`],
    },
    secrets,
    idp,
    stop: () => idp.stop(),
  };
}

const newSecret = (): string => randomBytes(32).toString("base64url");
