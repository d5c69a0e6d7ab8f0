// Resolves the person whom an approval-service caller names by Slack id, sign-in or GitHub login.
import type { Person } from "../../core/person.ts";
import type { People } from "../../core/ports/people.ts";
import type { Statements } from "../../core/ports/statements.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { shown } from "./model/strict-json.ts";

export async function personNamed(people: People, statements: Statements, who: string): Promise<Person | Refusal> {
  const userId = accountNamed(statements, who);
  if (isRefusal(userId)) return userId;
  const person = await people.person(userId);
  if (!isRefusal(person) || person.code !== "not-a-member") return person;
  return unknown(`“${shown(who)}” is not an active, full member of the Slack workspace.`, "Name a person who is.");
}

/** Names and e-mail addresses can be changed by their owners, so they name nobody. */
function accountNamed(statements: Statements, who: string): string | Refusal {
  if (/^[UW][A-Z0-9]{2,30}$/.test(who)) return who;
  const [, issuer, subject] = /^(https?:\/\/[^#]+)#(.+)$/.exec(who) ?? [];
  if (issuer !== undefined && subject !== undefined)
    return (
      statements.accountOf({ issuer, subject }) ??
      unknown(`Nobody in Slack has signed in as “${shown(who)}”.`, "That person must sign in first: `/ops login`")
    );
  if (!who.startsWith("github:"))
    return unknown(
      `The bot can't tell who “${shown(who)}” is.`,
      "Send a Slack member id such as U024BE7LH, a sign-in as ISSUER#SUB, or github:LOGIN.",
    );
  const [userId, ...others] = statements.accountsOfGithub(who.slice("github:".length));
  if (userId !== undefined && others.length === 0) return userId;
  return unknown(
    `The configuration names ${userId === undefined ? "nobody" : "several people"} for “${shown(who)}”.`,
    "The bot's admin must give this login one person under “people” of github-actions.",
  );
}

const unknown = (message: string, hint: string): Refusal => refuse("not-a-member", message, hint);
