// Collects all that a member of the workspace can get from its public channels, also what later edits replace.

import type { LocalSlack } from "../../demo/slack/local-slack.ts";

/** Returns a function that gives the texts, blocks, buttons' values and files that were in these channels so far. */
export function watchChannels(slack: LocalSlack, names: () => readonly string[]): () => string {
  const seen = new Set<string>();
  const look = (): void => {
    for (const { text, blocks, files, ephemeralTo } of names().flatMap((name) => slack.messages(name))) {
      if (ephemeralTo !== undefined) continue;
      seen.add(`${text} ${JSON.stringify(blocks)}`);
      for (const id of files) seen.add(`file ${slack.file(id)?.name} ${slack.file(id)?.content}`);
    }
  };
  slack.listen(look);
  return () => {
    look();
    return [...seen].join("\n");
  };
}
