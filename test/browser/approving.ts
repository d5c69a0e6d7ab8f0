// Browser steps of an approver: find the request's card, open its form and submit it.
import type { Locator } from "playwright-core";
import type { SlackPage } from "./slack-page.ts";

/** In #platform-approvals, which must be open. */
export function cardOf(slackPage: SlackPage, request: string): Locator {
  return slackPage.message(request);
}

export async function openCard(slackPage: SlackPage, request: string): Promise<void> {
  await cardOf(slackPage, request).getByText("Review and approve").click();
  await slackPage.page.getByTestId("modal-title").filter({ hasText: request }).waitFor();
}

export async function approve(slackPage: SlackPage, request: string): Promise<void> {
  await openCard(slackPage, request);
  await submitVote(slackPage);
}

/** A vote closes its form. On a busy machine the answer comes too late for that, and stands in the form instead. */
export async function submitVote(slackPage: SlackPage): Promise<void> {
  await slackPage.page.getByTestId("modal-submit").click();
  await waitForVote(slackPage);
}

export async function waitForVote(slackPage: SlackPage): Promise<void> {
  await slackPage.modal.filter({ hasNotText: "is recorded" }).waitFor({ state: "hidden" });
  if (await slackPage.modal.isVisible()) await slackPage.closeModal();
}
