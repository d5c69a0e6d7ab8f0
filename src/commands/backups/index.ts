// Lists the verbs for backups.
import { backup } from "./backup.ts";
import { backups } from "./backups.ts";

export const backupVerbs = { title: "Backups", verbs: [backups, backup] } as const;
