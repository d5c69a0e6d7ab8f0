// Checks that the vacuum after an upgrade or a new key has run.
import { storedSetting } from "../../store/offline.ts";
import { storedSettingOn } from "../../store/postgres/offline.ts";
import { type Check, fail } from "./finding.ts";

export const checkVacuum: Check = async ({ config, database }) => {
  const name = "vacuum-due";
  const due = database === null ? storedSetting(config.dataDirectory, name) : await storedSettingOn(database, name);
  if (due === null) return [];
  return [
    fail(
      "old copies in the store",
      "The store was encrypted, but not vacuumed, so its files still hold old copies of secrets.",
      "The bot's log says why. Make room for twice the store's size, and restart the bot.",
    ),
  ];
};
