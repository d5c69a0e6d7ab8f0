// A shared scenario for any API server: two backups of `sourcesIn`, one of which fails.
import assert from "node:assert/strict";
import { until } from "../cluster/until.ts";
import { cnpg, velero } from "./backup-tools.ts";
import { approve, idOf, messageText, requestChange, sendCommand, waitForCardText } from "./chat.ts";
import { ana, type BotEnv, ben } from "./test-env.ts";

type SetPhase = (group: string, name: string, phase: string) => unknown;

export async function backUpBoth(place: BotEnv, namespace: string, setPhase: SetPhase): Promise<void> {
  assert.match(await sendCommand(place, ana, `backups ${namespace}`), /^Backups: 2 overdue/);
  for (const [group, source, phase, end, says] of [
    [velero, "daily", "PartiallyFailed", /failed/, /failed \(phase PartiallyFailed\)/],
    [cnpg, "orders", "completed", /is done and verified/, /Backup orders-r-\w+ completed/],
  ] as const) {
    const card = await requestChange(place, ana, `backup ${namespace}/${source}`);
    await approve(place, ben, card);
    const name = `${source}-${idOf(card)}`;
    await until({ what: `${name} is followed`, withinMs: 60_000 }, async () =>
      place.slack.messages(card.channel).find((one) => messageText(one).includes(`${name} has not started yet`)),
    );
    await setPhase(group, name, phase);
    assert.match(await waitForCardText(place, card, end), says);
  }
  const all = await sendCommand(place, ana, "backups");
  assert.match(all, /^Backups \(incomplete\): 1 overdue, 1 within RPO/);
  assert.match(all, new RegExp(`Not read: cronjobs.batch on production outside ${namespace}`));
}
