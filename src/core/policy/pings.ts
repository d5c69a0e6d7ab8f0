// Lists a rule's options for who is mentioned when a request is posted.

/** From the fewest mentions to the most. */
export const pings = ["none", "on-call", "all"] as const;
export type Ping = (typeof pings)[number];
