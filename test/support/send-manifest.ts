// Types a command that asks for a manifest, fills in its form, and reads the answer.

import type { BotEnv } from "./test-env.ts";

/** The answer as JSON: a refusal comes as the error of a field, and all else as the form's next view. */
export async function sendManifest(
  { slack }: Pick<BotEnv, "slack">,
  user: string,
  { command, manifest }: { readonly command: string; readonly manifest: object },
): Promise<string> {
  await slack.as(user).command("#general", "/ops", command);
  await slack.waitForModal(user);
  const outcome = await slack.as(user).submit({ manifest: JSON.stringify(manifest) });

  const answer = await slack.waitUntil(
    () => {
      const shown = JSON.stringify(slack.openModalOf(user)?.view.blocks ?? []);
      return shown.includes("takes a little longer") ? undefined : `${JSON.stringify(outcome)}\n${shown}`;
    },
    `an answer to ${command}`,
    60_000,
  );
  while (slack.modalsOf(user).length > 0) await slack.as(user).closeModal();
  return answer;
}
