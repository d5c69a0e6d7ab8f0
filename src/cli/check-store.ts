// Checks that a command of the CLI is about to use the store that holds the bot's history.
import { checkRightStore } from "../app/store-check.ts";
import type { Config } from "../core/config/config.ts";
import { storedHeadOn } from "../store/postgres/offline.ts";
import type { NamedDatabase } from "./database.ts";

export function checkStore(
  config: Pick<Config, "dataDirectory" | "database">,
  database: NamedDatabase | null,
): Promise<string | null> {
  if (database === null) return checkRightStore({ config, database });
  const { where } = database.settings.address;
  return checkRightStore({ config, database: { where, head: () => storedHeadOn(database) } });
}
