// The certificate and Secret scenario of the namespace `portal` on a real API server, with real or fake controllers.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { portalObjects, portalRights } from "../../demo/secrets/portal.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { approve, requestChange, sendCommand, waitForCardText } from "./chat.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "./linked.ts";
import { accountUser, noRateLimit } from "./runbooks.ts";
import {
  controllerInputs,
  eventually,
  portalConfig,
  posted,
  type Round,
  renewWww,
  rotateDatabase,
} from "./secret-story.ts";
import { ana, type BotEnv, ben, startBotEnv } from "./test-env.ts";

export function portalAdmin(cluster: TestCluster) {
  const send = (text: string, ...args: readonly string[]) =>
    output(cluster.kubectlWithInput("admin", text, ...args, "-f", "-"));
  const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", "portal", ...args));

  /** Under names of its own: other tests share the cluster. */
  function apply(items: readonly unknown[]): Promise<string> {
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    return send(
      list.replaceAll(/"name":"countersign(?!:approved|-)/g, '"name":"portal'),
      "apply",
      "--server-side",
      "--force-conflicts",
    );
  }

  async function define(t: TestContext, definition: string): Promise<void> {
    await send(definition, "apply", "--server-side");
    // Other tests expect a cluster without these kinds.
    t.after(() => send(definition, "delete"));
    await send(definition, "wait", "--for=condition=Established");
  }
  return { there, apply, define };
}

interface Controllers {
  readonly round: Round;
  /** Runs when the objects exist, before the first round. */
  readonly prepare?: () => Promise<void>;
  /** Stops them until the next round, so that the story sees the bot wait. */
  readonly pause?: () => Promise<unknown>;
}

export async function portalStory(
  t: TestContext,
  cluster: TestCluster,
  { round, prepare, pause }: Controllers,
): Promise<BotEnv> {
  const { there, apply } = portalAdmin(cluster);
  await createNamespace(cluster, "portal");
  t.after(() => there("delete", "namespace", "portal", "--wait=false"));
  await apply([...portalObjects(Date.now(), 10), ...portalRights("oidc:porters", accountUser)]);
  await prepare?.();
  await round(controllerInputs("the-first-value"));
  await there("wait", "--for=condition=Ready", "certificate/www", "externalsecret/database");
  await there("rollout", "status", "deployment/login");
  const podsAt = Date.now();
  await there("create", "serviceaccount", "bot");
  const token = (await there("create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = (text: string) => withMapping(portalConfig(text)).replace("[readers, operators]", "[porters]");
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const rights = await printedRights(["--config", place.configFile, "--namespaces", "portal", "--bot", "portal/bot"]);
  await apply(
    rights.filter(({ metadata }) =>
      /^countersign(:acts|:accounts.*|:approved:(renew|refresh|restart))?$/.test(metadata.name),
    ),
  );
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["porters"])],
    [ben, linkOf("ben@acme.example", ["porters"])],
  ]);
  await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });
  await pause?.();
  await renewWww(place, round);

  await pause?.();
  const card = await requestChange(place, ana, "refresh portal/database");
  await approve(place, ben, card);
  await posted(place, card.channel, /has not refreshed database yet/);
  await eventually("a later second than the pods'", () => Date.now() > podsAt + 1_000);
  await round(controllerInputs("the-second-value"));
  await waitForCardText(place, card, /is done and verified/);
  assert.match(await sendCommand(place, ana, "secrets portal/secret/database"), /2 pods may still use the old value/);

  await pause?.();
  await rotateDatabase(place, round, controllerInputs(), /All steps are done/);
  const writes = (await cluster.auditEvents())
    .filter(({ user, verb }) => user.username.endsWith(":portal:bot") && verb === "patch")
    .filter(({ requestURI, responseStatus }) => !requestURI.includes("dryRun") && responseStatus?.code === 200);
  assert.deepEqual(
    writes.map(({ impersonatedUser, objectRef }) => `${impersonatedUser?.username} ${objectRef?.resource}`),
    [
      "oidc:ana@acme.example certificates",
      "oidc:ana@acme.example externalsecrets",
      `${accountUser} externalsecrets`,
      `${accountUser} deployments`,
    ],
  );
  return place;
}
