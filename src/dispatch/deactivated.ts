// Checks whether a person's Slack account is deactivated, so that the bot does not wait for them.
import type { People } from "../core/ports/people.ts";
import { detailOf, isRefusal } from "../core/refusal.ts";

/** Returns false while the directory does not answer, so that nobody is skipped on a guess. */
export async function isDeactivated(people: People, userId: string): Promise<boolean> {
  const person = await people.person(userId);
  return isRefusal(person) && detailOf(person, "account")?.state === "deactivated";
}
