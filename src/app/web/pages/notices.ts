// What every page behind a session says first: that Slack is down, and that changes are halted.

import type { Visit } from "./context.ts";

const slackIsDown = "Slack is down. Messages, cards and incident channels wait until it is back.";
const halted = "All changes are halted. Approved ones wait until the halt is lifted.";

export async function isHalted({ handling }: Visit): Promise<boolean> {
  return (await handling.deps.store.settings.get("halted")) !== null;
}

export async function currentNotices(visit: Visit): Promise<readonly string[]> {
  const notices: string[] = [];
  if (visit.handling.deps.people.isAway?.() === true) notices.push(slackIsDown);

  // A failed read must not cost the answer to an action that is done, such as a kubeconfig that is shown once.
  if (await isHalted(visit).catch(() => false)) notices.push(halted);
  return notices;
}
