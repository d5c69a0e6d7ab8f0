// Lists the keys of the configuration that need no approval, each with its reason. Every other key needs one.

/** A key covers all keys below it. Only sections and their own keys can be listed. */
export const harmlessKeys: Readonly<Record<string, string>> = {
  command: "Slack's app decides which command reaches the bot.",
  slackBlocks: "It chooses between two layouts of the same content.",
  runbooksFrom: "Its files join `runbooks`, which needs approval.",
  "limits.votesPerMinute": "It is a rate. Each vote is checked as before.",
  "limits.commandsPerMinute": "It is a rate. The policy decides each command as before.",
  "jobs.executions": "It limits how much approved work runs at once.",
  "jobs.executionsPerCluster": "It limits how much approved work runs at once.",
  "jobs.recoveries": "It limits how many interrupted executions are checked at once.",
  "jobs.expirations": "It limits how many grants end at once, and is at least one.",
  "jobs.notifications": "It limits how many reminders are sent at once, and is at least one.",
  "jobs.redisPrefix": "Redis only gives hints. The jobs are in the store.",
  "http.port": "Each route checks its caller, wherever it listens.",
  "http.host": "Each route checks its caller, wherever it listens.",
  "http.drainFor": "It only delays a stop.",
  "operations.port": "It serves health and counts, and takes no command.",
  "operations.host": "It serves health and counts, and takes no command.",
};

/** The accepted settings are kept in the store, so they can't say where the store is. These keys are pinned outside the file. */
export const storeKeys: readonly string[] = ["dataDirectory", "database", "audit.checkpoints"];
