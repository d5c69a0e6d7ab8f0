// Starts a bot that can be killed on the real node. It acts as its people, who may only read, and takes a terminal's lines.
import type { TestContext } from "node:test";
import { startDemoSignIn } from "../../../demo/sign-in/start.ts";
import { freePort } from "../../cluster/ports.ts";
import { startTestCluster } from "../../cluster/start.ts";
import { createNamespace, output } from "../../cluster/test-cluster.ts";
import { link, tokenSigner, withAgents } from "../../support/agents.ts";
import { rbacFlags } from "../../support/applied-releases.ts";
import { CrashingBot } from "../../support/crashing-bot.ts";
import { printedRights, viewBinding } from "../../support/linked.ts";
import { opsOptions } from "../../support/ops.ts";
import { ana, ben, startBotEnv } from "../../support/test-env.ts";
import { apply, createBotAccount } from "../bot.ts";

/** After an undo, a patch of `managedFields` comes before the apply. Only the apply has further parameters. */
const isTakeover = (uri: string): boolean => uri.endsWith("?fieldManager=kubectl");

export async function startStage(t: TestContext) {
  const cluster = await startTestCluster();
  const addresses = { botPort: await freePort(), idpPort: await freePort() };
  const { idp, slack: signIn, secrets, stop } = await startDemoSignIn(addresses);
  t.after(stop);

  const config = (text: string) => opsOptions.config(withAgents(text, addresses));
  const place = await startBotEnv(t, { ...(await createBotAccount(cluster)), config, slack: { signIn } });
  await link(place, { issuer: idp.issuer, who: [ana, ben] });
  t.after(() => cluster.stop());

  await createNamespace(cluster, "shop");
  await apply(cluster, await printedRights(["--config", place.configFile, "--bot", "default/bot", ...rbacFlags]));
  await apply(cluster, [viewBinding("acme:engineers", "shop")]);

  const variables = {
    OIDC_CLIENT_SECRET: secrets.providerClientSecret,
    SLACK_CLIENT_SECRET: secrets.slackClientSecret,
    BOT_CLOCK: "own",
    BOT_PACE: "none",
  };
  const bot = new CrashingBot(place, Date.now, {}, variables);
  t.after(() => bot.end());
  await bot.start();

  /** What the API server has accepted from this request, such as `patch deployments/web`, in its order. */
  async function writesOf(id: string): Promise<readonly string[]> {
    return (await cluster.auditEvents())
      .filter(({ userAgent = "", responseStatus }) => userAgent.includes(`request/${id})`) && responseStatus.code < 300)
      .filter(({ verb, requestURI }) => verb !== "get" && !requestURI.includes("dryRun"))
      .filter(({ requestURI }) => !isTakeover(requestURI))
      .map(({ verb, objectRef }) => `${verb} ${objectRef.resource}/${objectRef.name}`);
  }

  return {
    env: { ...place, ...tokenSigner(idp, addresses) },
    bot,
    writesOf,
    kubectl: (...words: string[]) => output(cluster.kubectl("admin", "-n", "shop", ...words)),
  };
}
