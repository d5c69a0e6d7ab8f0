// A shared renewal and rotation scenario in the namespace `portal`, for any API server. It steps the controllers.
import assert from "node:assert/strict";
import type { ControllerInputs } from "../../demo/secrets/controllers.ts";
import { until } from "../cluster/until.ts";
import { approve, messageText, requestChange, sendCommand, waitForCardText } from "./chat.ts";
import { startApprovedRun, waitForRunText, withRunbooks } from "./runbooks.ts";
import { ana, type BotEnv, ben } from "./test-env.ts";

export type Round = (controllerInputs: ControllerInputs) => unknown;

export const storeValue = "canary-from-the-store";
export const controllerInputs = (database = storeValue): ControllerInputs => ({ now: Date.now(), store: { database } });

export const portalConfig = (text: string, rules: readonly object[] = []): string =>
  withRunbooks({}, rules)(text).replace("    default: true\n", "$&    watchTlsSecrets: true\n");

export const eventually = (what: string, isSo: () => Promise<boolean> | boolean) =>
  until({ what, withinMs: 60_000 }, async () => ((await isSo()) ? true : undefined));

export const posted = ({ slack }: BotEnv, channel: string, says: RegExp) =>
  slack.waitUntil(
    () =>
      slack
        .messages(channel)
        .map(messageText)
        .find((words) => says.test(words)),
    says.source,
    60_000,
  );

export async function renewWww(place: BotEnv, round: Round): Promise<void> {
  const status = () => sendCommand(place, ana, "status portal");
  await eventually("both warnings", async () =>
    /certificate\/www\W+expires.*secret\/partner-tls\W+expires/s.test(await status()),
  );
  assert.match(
    await sendCommand(place, ana, "certificates portal"),
    /^Certificates: 2 found, 2 need attention.*www expires in 9 days.*Renew/s,
  );
  const card = await requestChange(place, ana, "renew portal/www");
  await approve(place, ben, card);
  await posted(place, card.channel, /for cert-manager to issue www/);
  assert.match(await sendCommand(place, ben, "renew portal/www"), /already under way/);
  await round(controllerInputs());
  await round(controllerInputs());
  assert.match(await waitForCardText(place, card, /is done and verified/), /new certificate of www .* is valid until/);
  await eventually("no warning", async () => !(await status()).includes("www"));
  assert.match(await sendCommand(place, ana, "certificates portal/secret/www-tls"), /www expires in 89 days/);
}

/** The run's last words. */
export async function rotateDatabase(
  place: BotEnv,
  round: Round,
  world: ControllerInputs,
  end: RegExp,
): Promise<string> {
  const id = await startApprovedRun(place, "rotate portal/secret/database");
  await eventually("the end of the run", async () => {
    await round(world);
    return /(is done|failed) \(run/.test(await waitForRunText(place, id, /\(run/));
  });
  // Until its request is over too, the same command would count as a repetition.
  await place.card(({ text }) => text.includes(id) && / (is done and verified|failed) \(/.test(text));
  return waitForRunText(place, id, end);
}
