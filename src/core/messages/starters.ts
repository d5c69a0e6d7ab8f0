// The questions that people can start with: the prompts in the direct messages, and the buttons of the bare command.

/** Slack takes at most four prompts. Each sends an exact command that only reads. */
export const starters = [
  { title: "What's broken?", message: "status" },
  { title: "What waits for approval?", message: "approvals" },
  { title: "What changed recently?", message: "changes" },
  { title: "What can I ask?", message: "help" },
] as const;
