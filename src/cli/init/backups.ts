// Sets up the daily backups, and has the admin save the keys, which no backup holds.
import { resolve } from "node:path";
import { textAt } from "../../core/json/json.ts";
import { checkBackupDirectory } from "../backup/directory.ts";
import { shellWord } from "../output.ts";
import { botNamespace, commandPrefix, homeCluster } from "./cluster-setup.ts";
import { type Draft, pathBesideConfig } from "./draft.ts";
import type { InitContext } from "./run.ts";
import { formatCliCommand } from "./steps.ts";

export const backupsFolderName = "countersign-backups";
export const keysFileName = "countersign-keys.json";

/** In a cluster, the chart gives the backups a volume of their own. */
export async function askBackupDirectory({ questions, draft }: InitContext): Promise<void> {
  if (draft.values !== null) return;

  const { json } = draft.config;
  const store = {
    dataDirectory: textAt(json, "dataDirectory"),
    audit: { checkpoints: textAt(json, "audit", "checkpoints") },
  };
  const directory = await questions.text({
    flag: "backup-directory",
    message: "Where do the daily backups go? Name a directory on another disk, if there is one.",
    initial: resolve(pathBesideConfig(draft, backupsFolderName)),
    check: (answer) => (/^(~|$)/.test(answer) ? "Write the whole path." : checkBackupDirectory(answer, store)),
  });
  draft.config.set(["backup"], { directory: resolve(directory) });
}

/** The bot makes its keys at its first start, unless the chart gets them from a Secret. */
export function saveKeysSteps(draft: Draft, env: NodeJS.ProcessEnv): readonly string[] {
  if (!draft.config.isNew || textAt(draft.values?.json, "keys", "secret") !== "") return [];

  const file = shellWord(pathBesideConfig(draft, keysFileName));
  const message = `Once the bot runs, save its keys, and put ${keysFileName} into your secret store. The daily backups don't hold them:`;
  if (draft.values === null)
    return [`${message}\n  ${formatCliCommand(`backup --keys ${file}`, draft.config.file, env)}`];

  const kubectl = `${commandPrefix("kubectl", draft, homeCluster(draft))} -n ${shellWord(botNamespace(draft))}`;
  const save = `${kubectl} exec deployment/countersign -- node /app/dist/src/cli.js backup --keys - > ${file}`;
  return [`${message}\n  ${kubectl} rollout status deployment/countersign && (umask 077; set -C; ${save})`];
}
