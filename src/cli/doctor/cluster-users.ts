// Checks that nobody maps to the bot's own user, whose name only the cluster knows.

import { type Check, fail } from "./finding.ts";

export const checkClusterUsers: Check = async ({ clusters, config }) =>
  clusters.flatMap(({ name, user: botUser }) =>
    Object.entries(config.access.clusterUsers ?? {})
      .filter(([, user]) => user === botUser)
      .map(([id, user]) =>
        fail(
          `cluster users in ${name}`,
          `${id} maps to ${user}, which is the bot's own user there. Their grants would go to the bot.`,
          "Correct access.clusterUsers, or give the bot an account of its own.",
        ),
      ),
  );
