// A shared GitOps scenario for any API server, from a refused change to a rollback and back.
import assert from "node:assert/strict";
import { until } from "../cluster/until.ts";
import { approve, messageText, requestAndComplete, requestChange, sendCommand, waitForCardText } from "./chat.ts";
import { ana, type BotEnv, ben } from "./test-env.ts";

export const waitForMatch = (what: string, look: () => Promise<string> | string, wanted: RegExp) =>
  until({ what, withinMs: 60_000 }, async () => (wanted.test(await look()) ? true : undefined));

/** `json` gives a Deployment of marketing, or an Application of argocd. */
export async function gitOpsStory(
  place: BotEnv,
  json: (kind: "Deployment" | "Application") => Promise<string> | string,
) {
  const workload = "marketing/deployment/website";
  const settled = () =>
    waitForMatch("website is in sync", () => json("Application"), /^(?=.*"Healthy")(?=.*"Synced")/s);
  await settled();
  assert.match(await sendCommand(place, ana, "apps"), /^Apps: 2 in sync/);
  assert.match(
    await sendCommand(place, ana, `owner ${workload}`),
    /belongs to Argo CD application website\n.*deploy\.git.*Field managers: argocd-controller/s,
  );
  assert.match(
    await sendCommand(place, ana, `scale ${workload} 0`),
    /would revert spec\.replicas.*path apps\/website.*Suspend the app for 1h/s,
  );
  assert.match(
    await sendCommand(place, ana, "scale marketing/newsletter 2 --dry-run"),
    /would revert spec\.replicas .* within 10m/,
  );
  assert.match(
    await sendCommand(place, ana, "sync website --to 4f2a9c1 --dry-run"),
    /to 4f2a9c1 and suspend it(?! for)/,
  );

  const card = await requestChange(place, ana, `rollback ${workload}`);
  assert.match(messageText(card), /Rollback of website by sync: .* to 4f2a9c1 and suspend it(?! for)/);
  await approve(place, ben, card);
  await waitForCardText(place, card, /is done and verified/);
  assert.match(await json("Deployment"), /website:v1\.0\.0/);
  assert.match(await sendCommand(place, ana, "temp"), /website on production to 4f2a9c1/);
  assert.match(await sendCommand(place, ana, `scale ${workload} 2 --dry-run`), /may revert this at its next sync/);

  await requestAndComplete(place, ana, "unsuspend website");
  await waitForMatch("the last commit runs again", () => json("Deployment"), /website:v1\.1\.0/);
  await settled();
  assert.match(await requestAndComplete(place, ana, "sync newsletter"), /Flux has applied main@.?sha1:b81e07a/);
  await requestAndComplete(place, ana, "suspend newsletter for 30m");
  assert.match(await sendCommand(place, ana, "sync newsletter"), /is suspended, so it would not sync/);
}
