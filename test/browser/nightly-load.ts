// Browser steps of a data engineer who traces a falling quality score to a failed load and reruns it.
import { approve } from "./approving.ts";
import { signIn } from "./signing-in.ts";
import type { PersonName, SlackPage } from "./slack-page.ts";

/** Ben has #platform-approvals open. */
export async function fixNightlyLoad(
  phoneOf: (name: PersonName, channel: string) => Promise<SlackPage>,
  ben: SlackPage,
) {
  const [dev, finn] = await Promise.all([phoneOf("dev", "general"), phoneOf("finn", "platform-approvals")]);
  const asks = (name: string, command: string, ...answer: readonly string[]) =>
    dev.step(name, async () => {
      await dev.type(command);
      await dev.message(...answer).waitFor();
    });
  const question = "/ops why is nightly-load failing";
  await asks("the score has fallen", "/ops quality", "1 failed, 1 passed", "75% ↓25", "(412 rows)");
  await signIn(dev, "Dev");
  await asks("the log tells why", question, "data/nightly-load is failing", "the database was restarting");
  await dev.message("data/nightly-load is failing").getByText("Run again").click();
  const card = await ben.step("the card", () =>
    ben.message("Run CronJob nightly-load", "Review and approve").innerText(),
  );
  const id = card.match(/r-[0-9a-z]{7}/g)?.at(-1) ?? "";
  for (const approver of [ben, finn]) await approve(approver, id);
  await ben.step("the load is done", () => ben.message(id, "Done and verified").waitFor());
  await asks("all is well", question, "data/nightly-load looks well");
}
