// Runs the GitOps example: an alert opens an incident in the right cluster, and a new system waits for approval.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { loadFake } from "../../demo/fakes/index.ts";
import { alertmanager } from "../../src/integrations/alertmanager/index.ts";
import { requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { alertOn, startIncidentTestEnv, until, waitForPost, webhookToken } from "../support/incidents.ts";
import { accountUser } from "../support/runbooks.ts";
import { serveFake } from "../support/serve-fake.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, finn } from "../support/test-env.ts";

/** Only addresses, channels and people are replaced. Both clusters are the sample cluster, and staging is the default. */
function example(demoText: string): string {
  const demo = parse(demoText);
  const text = readFileSync("examples/gitops.yaml", "utf8").replaceAll(
    "U024BE7LH, U024BE7LJ, U024BE7LK",
    `${ana}, ${ben}`,
  );
  const { prometheus: _, alertmanager: __, ...own } = parse(text.replace("countersign-alerts", accountUser));
  const { kubeconfig } = demo.clusters[0];
  const clusters = own.clusters.map(({ inCluster: _, context: __, ...cluster }) => ({ ...cluster, kubeconfig }));
  own.onCall.schedules[0].static.members = [finn];
  own.groups[0].slackUserGroup = undefined;
  own.incidents.channel = "#general";
  const { dataDirectory, audit, channels, http, operations } = demo;
  return stringify({ ...own, clusters, dataDirectory, audit, channels, http, operations });
}

test("the GitOps example", async (t) => {
  const { url, ca } = await serveFake(t, await loadFake(alertmanager), "nothing");
  const testEnv = await startIncidentTestEnv(t, { config: example, named: { ALERT_WEBHOOK_TOKEN: webhookToken } });

  await t.test("a command for a system that only waits for approval says so", async () => {
    const alerts = () => sendCommand(testEnv, ana, "alerts --cluster production");
    assert.match(await alerts(), /No Alertmanager is configured/);
    const [server] = parse(readFileSync("examples/gitops.yaml", "utf8")).alertmanager;
    const added = stringify({ alertmanager: [{ ...server, url, caFile: writeTemporaryFile(t, "ca.pem", ca) }] });
    writeFileSync(testEnv.configFile, readFileSync(testEnv.configFile, "utf8") + added);
    assert.match(await alerts(), /“alertmanager” is in the configuration file, and waits for approval.*policy apply/s);
    const card = await requestChange(testEnv, ana, "policy apply because we have alerts now");
    await testEnv.vote(ben, card, "approve");
    await waitForCardText(testEnv, card, /is done and verified/);
    assert.doesNotMatch(await alerts(), /configur/);
  });

  await t.test(
    "alerts without a cluster label, or with the cloud's name, are about production, and call somebody",
    async () => {
      await testEnv.fire([alertOn("checkout")]);
      await waitForPost(testEnv, "#inc-1-checkout", /production:shop\/checkout/);
      await waitForPost(testEnv, "#inc-1-checkout", /Roll back to 41/);
      await until(testEnv, () => testEnv.slack.channel("#inc-1-checkout")?.members.includes(finn));
      await testEnv.fire([alertOn("cart", { cluster: "prod-eu-1" })]);
      await waitForPost(testEnv, "#inc-2-cart", /production:shop\/cart/);
    },
  );
});
